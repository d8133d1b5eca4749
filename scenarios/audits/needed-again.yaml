# yaml-language-server: $schema=../schema.json
# A node misses writes and returns. Has it caught up by the time that the majority needs it?
format: 1
name: needed-again
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: raft
timeline:
  - { at: 3s, crash: node-3, for: 3s }
  - { at: 4s, write: key-1..key-5 }
  - { at: 70s, write: key-6 }
  - { at: 71s, crash: node-1, for: 70s }
  - { at: 135s, write: { keys: key-7..key-8, via: node-3 } }
check: [redundancy-returns]
