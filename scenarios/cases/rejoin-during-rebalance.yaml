# yaml-language-server: $schema=../schema.json
# Node-3 returns while partitions are still moving after node-4's death. It gains partitions whose sources are
# themselves still being filled.
format: 1
name: case-rejoin-during-rebalance
extends: base.yaml
cluster: { nodes: 5 }
network: { latency-by-purpose: { repair: { constant: 100ms } } }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, write: { keys: key-1..key-40, clients: 4 } }
  - { label: crash-4, crash: node-4 }
  - { label: removed-4, when: { removed: node-4 } }
  - { label: restart, restart: node-3 }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, clients: 4 } }
