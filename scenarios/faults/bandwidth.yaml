# yaml-language-server: $schema=../schema.json
# Bandwidth: the leader's links carry 128 bytes a second. Heartbeats queue up and arrive later and later,
# until the others elect a new leader.
format: 1
name: fault-bandwidth
extends: base.yaml
timeline:
  - { label: narrow, at: 5s, bandwidth: { rate: 128B, from: leader }, for: 10s }
  - { label: over, when: { ended: narrow } }
expect:
  metrics: { elections: { at-least: 2 } }
