# yaml-language-server: $schema=../schema.json
# Reorder: most of the leader's messages are delayed by up to a second, and overtaken. Late heartbeats depose
# no leader.
format: 1
name: fault-reorder
extends: base.yaml
timeline:
  - { label: shuffled, at: 5s, reorder: { share: 90%, by: 300ms..1s, from: leader }, for: 10s }
  - { label: more, write: { keys: key-11..key-30, level: quorum } }
  - { label: over, when: { ended: shuffled } }
expect:
  metrics: { elections: { at-least: 2 }, lost-writes: { equals: 0 } }
