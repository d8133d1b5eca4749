# yaml-language-server: $schema=../schema.json
# Node-2 misses overwrites. Of the two nodes that have them, node-1 is removed and node-3 loses its data. Node-3 must not report itself repaired from node-2 alone, and must copy again when node-1 returns.
format: 1
extends: ../promises/base.yaml
timeline:
  - { label: cut-2, at: 4s, isolate: node-2, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: crash-1, at: 8s, crash: node-1 }
  - { label: removed, when: { removed: node-1 } }
  - { label: wipe-3, after: 1s, restart: { target: node-3, wipe: data } }
  - { label: read-3, after: 10s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: return-1, restart: node-1 }
  - { label: joined, when: { joined: node-1 } }
  - { label: read, after: 10s, read: { keys: key-1..key-40, clients: 4 } }
  - { label: again, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 }, expect: value }
check: [no-stale-read-after-repair]
