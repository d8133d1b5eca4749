# yaml-language-server: $schema=../schema.json
# Datagrams are lost, node-2 misses writes in a partition, and then each of the three nodes in turn returns on
# an empty disk, while clients write and delete. Every disk that acknowledged the first writes is gone, and
# all those writes survive.
format: 1
name: promise-acknowledged-writes-survive
extends: base.yaml
timeline:
  - { label: before, write: { keys: key-1..key-30, clients: 4 } }
  - { label: rain, at: 3s, loss: { share: 5% }, for: 45s }
  - { label: during, at: 3s, overwrite: { keys: [key-1..key-20, key-1..key-20], clients: 4, every: 700ms }, background: true }
  - { label: forget, at: 4s, delete: { keys: key-21..key-25, clients: 1, every: 1500ms }, background: true }
  - { label: cut, at: 6s, partition: { groups: [[node-2], [others]] }, for: 1s }
  - { label: wipe-1, at: 12s, restart: { target: node-1, wipe: true } }
  - { label: crash-3, at: 22s, crash: node-3 }
  - { label: new, after: 1s, write: { keys: key-31..key-40, clients: 4 } }
  - { label: wipe-3, at: 29s, restart: { target: node-3, wipe: true } }
  - { label: wipe-2, at: 40s, restart: { target: node-2, wipe: true } }
  - { label: read, at: 52s, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive]
