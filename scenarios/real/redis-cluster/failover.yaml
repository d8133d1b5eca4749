# yaml-language-server: $schema=../../schema.json
# A master loses power, and its replica wins the election for its slots.
format: 1
extends: cluster.yaml
timeline:
  - { label: before, write: key-1..key-30, expect: ok }
  - { label: fault, after: 1s, crash: leader }
  - { label: promoted, when: { logged: "Failover election won" } }
  - { label: again, after: 2s, write: { keys: key-31..key-60, via: leader }, expect: ok }
  - { label: look, read: { keys: key-1..key-60, via: leader }, expect: value }
check: [linearizable]
