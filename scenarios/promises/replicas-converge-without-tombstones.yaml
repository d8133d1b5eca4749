# yaml-language-server: $schema=../schema.json
# Node-3 misses deletes in an undetected cut, and the others keep no tombstones. Their logs have nothing to
# send, and node-3's values are older than their positions in its log, so only node-3 keeps the keys.
format: 1
name: promise-replicas-converge-without-tombstones
extends: base.yaml
sync: { delta-log: { period: 1s } }
tombstones: { rule: none }
timeline:
  - { label: cut-3, at: 4s, isolate: node-3, for: 1s }
  - { label: missed-3, delete: { keys: key-1..key-20, clients: 4, via: node-1 } }
  - { label: read, at: 12s, read: { keys: key-1..key-40, clients: 4 } }
limits: { settle-quiet: 3s }
check: [replicas-converge]
expect: { violates: [replicas-converge] }
