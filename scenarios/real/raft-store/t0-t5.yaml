# yaml-language-server: $schema=../../schema.json
# A node dies, misses 50 writes, returns, and is asked for one of them.
format: 1
extends: cluster.yaml
timeline:
  - { label: T0, write: key-1..key-100, expect: ok }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 4s, write: { keys: key-101..key-150, via: leader }, expect: ok }
  - { label: T4, restart: node-3 }
  - { label: T5, after: 6s, read: { key: key-125, via: node-3 }, expect: value }
check: [no-stale-read, assertions-hold]
