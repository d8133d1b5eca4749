# yaml-language-server: $schema=../schema.json
# Node-3 misses 50 deletes, and the partition-change hook cannot copy them: without versions, a delete leaves
# no record.
format: 1
extends: hook-copy.yaml
timeline:
  - { label: T3, delete: { keys: key-1..key-50 } }
  - { label: T5, read: { key: key-25 }, expect: value }
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics: { resurrections: { at-least: 1 } }
