# For the store of `rejoin init`, in any language. It survives a power loss, and node-2 takes over from
# node-1. The mistake shows when node-1 returns as the primary, and answers from its own copy.
format: 1
cluster: { nodes: 3 }
timeline:
  - { label: first, at: 1s, write: key-1, expect: ok }
  - { label: power-loss, at: 2s, crash: nodes, for: 1s }
  - { label: down, at: 4s, crash: node-1, for: 3s }
  - { label: loaded, at: 6s, read: { key: key-1, via: node-2 }, expect: value }
  - { label: second, write: { keys: key-1, via: node-2 }, expect: ok }
  - { label: last, at: 10s, read: { key: key-1, via: node-1 }, expect: value }
check: [linearizable]
