# yaml-language-server: $schema=../../schema.json
# A secondary dies, misses 50 writes, returns, and is read directly after it has caught up.
format: 1
extends: cluster.yaml
timeline:
  - { label: T0, after: 1s, write: key-1..key-100, expect: ok }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 1s, write: key-101..key-150, expect: ok }
  - { label: T4, restart: node-3 }
  - { label: T5, after: 8s, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
