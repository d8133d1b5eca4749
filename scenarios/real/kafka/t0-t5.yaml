# yaml-language-server: $schema=../../schema.json
# A follower dies, misses 50 writes, and returns. Only a partition's leader serves reads, so T5 reads
# after the old leader has been stopped, when node-3 must be in sync for the partition to be served.
format: 1
extends: cluster.yaml
timeline:
  - { label: T0, after: 1s, write: key-1..key-100, expect: ok }
  - { label: T1, crash: node-3 }
  - { label: T3, after: 12s, write: key-101..key-150, expect: ok }
  - { label: T4, restart: node-3 }
  - { label: in-sync, when: { logged: { pattern: "Follower kv-0 starts at", node: node-3 } } }
  - { label: handover, after: 2s, stop: leader }
  - { label: T5, after: 2s, read: key-125, expect: value }
check: [no-stale-read]
