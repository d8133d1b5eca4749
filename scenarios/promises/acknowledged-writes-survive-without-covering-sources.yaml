# yaml-language-server: $schema=../schema.json
# Node-2 misses overwrites in an undetected cut. Node-3 and then node-1, which have them, lose their disks,
# and each repairs from a single source. Where that is node-2, writes that a majority acknowledged are lost.
format: 1
name: promise-acknowledged-writes-survive-without-covering-sources
extends: base.yaml
sync: { rejoin-sync: { source: one } }
timeline:
  - { label: cut-2, at: 4s, isolate: node-2, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: wipe-3, at: 8s, restart: { target: node-3, wipe: true } }
  - { label: read-3, at: 18s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-1, restart: { target: node-1, wipe: true } }
  - { label: read-1, at: 30s, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
