# yaml-language-server: $schema=../schema.json
# Node-1 misses overwrites in an undetected cut. Node-3 and node-2, which have them, are power-cycled and
# repair from node-1. Without versions the fetched values win, and the acknowledged writes are lost.
format: 1
name: promise-acknowledged-writes-survive-without-versions
extends: base.yaml
versions: none
timeline:
  - { label: cut-1, at: 4s, isolate: node-1, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: cycle-3, at: 8s, restart: node-3 }
  - { label: read-3, at: 14s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: cycle-2, restart: node-2 }
  - { label: read-2, at: 22s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
