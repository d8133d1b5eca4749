# yaml-language-server: $schema=../../schema.json
# The leader loses power, and the others elect a new one.
format: 1
extends: cluster.yaml
timeline:
  - { label: before, write: key-1..key-10, expect: ok }
  - { label: fault, crash: leader }
  - { label: elected, when: { leader: any } }
  - { label: again, write: { keys: key-11..key-20, via: leader }, expect: ok }
  - { label: look, read: { keys: key-1..key-20, via: leader }, expect: value }
check: [linearizable, assertions-hold]
