# yaml-language-server: $schema=../schema.json
# Both sides of a partition write the same keys, each at one replica. One value is dropped, and all replicas
# must agree on which. A mechanism that copies only to the returning node leaves the others without its
# writes, so the replicas stay different.
format: 1
name: case-both-sides-write
extends: base.yaml
sync: { merkle: { period: 5s } }
client: { write: one, read: one }
timeline:
  - { label: cut, at: 5s, partition: [[node-1, node-2], [node-3]] }
  - { label: side-a, write: { keys: key-1..key-10, via: node-1, clients: 2 }, background: true }
  - { label: side-b, write: { keys: key-1..key-10, via: node-3, clients: 2 } }
  - { label: removed, when: { removed: node-3 } }
  - { label: heal, heal: true }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: read-1, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
# core: `rejoin list scenarios` shows this file by default.
