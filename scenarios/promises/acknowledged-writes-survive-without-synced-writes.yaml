# yaml-language-server: $schema=../schema.json
# The nodes acknowledge overwrites before they sync them, and then all lose power. Each repairs from
# the others, which have lost the same writes.
format: 1
name: promise-acknowledged-writes-survive-without-synced-writes
extends: base.yaml
store: { fsync: 5s }
timeline:
  - { label: unsynced, at: 6s, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: outage, at: 8s, crash: nodes, for: 1s }
  - { label: read, at: 30s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
