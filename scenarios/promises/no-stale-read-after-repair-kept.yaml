# yaml-language-server: $schema=../schema.json
# Clients overwrite and delete while node-3 dies and is removed, node-1 is briefly cut off, node-3 returns
# under message loss and crashes during its repair, and node-2 loses its disk. Each node is read directly once
# it is repaired.
format: 1
name: promise-no-stale-read-after-repair
extends: base.yaml
network: { latency-by-purpose: { repair: 5ms..40ms } }
timeline:
  - { label: rain, at: 3s, loss: { share: 5% }, for: 25s }
  - { label: during, at: 3s, overwrite: { keys: [key-1..key-20, key-1..key-20], clients: 4, every: 700ms }, background: true }
  - { label: crash-3, at: 4s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-21..key-40, clients: 4 } }
  - { label: forget, delete: { keys: key-36..key-40, clients: 2 } }
  - { label: cut-1, isolate: node-1, for: 700ms }
  - { label: return-3, after: 2s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: again-3, after: 30ms, crash: node-3, for: 1s }
  - { label: read-3, after: 8s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-2, restart: { target: node-2, wipe: true } }
  - { label: more, after: 500ms, overwrite: { keys: key-21..key-30, clients: 4 } }
  - { label: read-2, after: 10s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
  - { label: read-1, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
  - { label: read-one, read: { keys: key-1..key-40, level: one, clients: 4 } }
check: [no-stale-read-after-repair]
