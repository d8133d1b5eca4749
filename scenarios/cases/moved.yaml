# yaml-language-server: $schema=../schema.json
# Node-3 misses writes, and returns with the same id at a new address.
format: 1
name: case-moved
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: move, after: 2s, move: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
