# yaml-language-server: $schema=../schema.json
# Node-2 misses overwrites in an undetected cut. Then node-1 and node-3, which have them, lose their data at
# the same time, which leaves only node-2 as a source.
format: 1
name: promise-acknowledged-writes-survive-without-majority
extends: base.yaml
timeline:
  - { label: cut-2, at: 4s, isolate: node-2, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: wipe, at: 8s, restart: { target: [node-1, node-3], wipe: data } }
  - { label: read, at: 30s, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
