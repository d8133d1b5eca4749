# yaml-language-server: $schema=../../schema.json
# The primary loses power, and a secondary is elected.
format: 1
extends: cluster.yaml
timeline:
  - { label: before, after: 1s, write: key-1..key-10, expect: ok }
  - { label: fault, crash: leader }
  - { label: elected, when: { leader: any } }
  - { label: again, after: 10s, write: { keys: key-11..key-20, via: leader }, expect: ok }
  - { label: look, read: { keys: key-1..key-20, via: leader }, expect: value }
check: [no-stale-read]
