# yaml-language-server: $schema=../schema.json
# The nodes acknowledge overwrites before they sync them, and then all lose power. They converge on
# older values than those that were acknowledged.
format: 1
name: promise-replicas-converge-without-synced-writes
extends: replicas-converge-kept.yaml
store: { fsync: 10s }
timeline:
  - { label: cycle-1, remove: true }
  - { label: read, remove: true }
  - { label: outage, at: 9500ms, crash: nodes, for: 1s }
  - { label: later, at: 20s, read: { keys: key-1..key-40, clients: 4 } }
expect: { violates: [replicas-converge] }
