# yaml-language-server: $schema=../schema.json
# Node-3 misses 50 overwrites instead of inserts. It returns the old values, which clients cannot recognize as
# stale.
format: 1
extends: ../base.yaml
timeline:
  - { label: T3, overwrite: { keys: key-1..key-50 } }
  - { label: T5, read: { key: key-25 }, expect: value }
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics: { stale-reads: { at-least: 1 } }
