# yaml-language-server: $schema=../schema.json
# Node-3 can receive but not send. It is removed while it still accepts writes from nodes that do not know
# that yet, and rejoins when the link recovers.
format: 1
name: case-one-way-partition
extends: base.yaml
timeline:
  - { label: cut, at: 5s, cut: { from: node-3, to: nodes } }
  - { label: during, overwrite: { keys: key-1..key-20, clients: 4, every: 100ms } }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-21..key-30, clients: 4 } }
  - { label: heal, at: 20s, heal: true }
  - { label: read-3, at: 50s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
# core: `rejoin list scenarios` shows this file by default.
