# yaml-language-server: $schema=../../schema.json
# The primary loses power. Its lease expires, Patroni promotes a standby, and writes go on.
format: 1
extends: cluster.yaml
timeline:
  - { label: before, write: key-1..key-10, expect: ok }
  - { label: fault, after: 1s, crash: leader }
  - { label: promoted, when: { leader: any } }
  - { label: again, after: 1s, write: { keys: key-11..key-20, via: leader }, expect: ok }
  - { label: look, read: { keys: key-1..key-20, via: leader }, expect: value }
check: [linearizable]
