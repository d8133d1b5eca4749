# yaml-language-server: $schema=../../schema.json
# A standby dies, misses 50 writes, returns, and is read directly. It finds the key once it has
# replayed the primary's log.
format: 1
extends: cluster.yaml
timeline:
  - { label: place, run: "/usr/bin/patronictl -c /etc/patroni.yml switchover --candidate node-1 --force", expect: any }
  - { label: T0, after: 8s, write: key-1..key-100, expect: ok }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 1s, write: key-101..key-150, expect: ok }
  - { label: T4, restart: node-3 }
  - { label: T5, after: 10s, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
