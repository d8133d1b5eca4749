# yaml-language-server: $schema=../schema.json
# Restore: the only node returns to a backup, and loses the writes that it has acknowledged since.
format: 1
name: fault-restore
extends: base.yaml
cluster: { nodes: 1, replication: 1 }
sync: none
timeline:
  - { label: nightly, at: 5s, backup: node-1 }
  - { label: since, write: { keys: key-11..key-15 } }
  - { label: restore, at: 10s, restore: { target: node-1, backup: nightly } }
  - { label: old, after: 2s, read: { keys: key-1..key-10 }, expect: value }
  - { label: new, read: { keys: key-11..key-15 }, expect: not-found }
check: [acknowledged-writes-survive]
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
