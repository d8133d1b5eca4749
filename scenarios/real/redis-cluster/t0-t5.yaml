# yaml-language-server: $schema=../../schema.json
# A master dies, misses 50 writes, returns as a replica of its successor, and is read. It redirects
# the client to the master of each key.
format: 1
extends: cluster.yaml
timeline:
  - { label: T0, write: key-1..key-100, expect: ok }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 6s, write: { keys: key-101..key-150, via: node-1 }, expect: ok }
  - { label: T4, restart: node-3 }
  - { label: T5, after: 3s, read: { keys: key-101..key-150, via: node-3 }, expect: value }
check: [no-stale-read]
