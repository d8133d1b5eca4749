# yaml-language-server: $schema=../schema.json
# Isolate: the leader is cut off from all hosts but keeps running. The others elect a new leader within a
# second, and the old one returns as a follower.
format: 1
name: fault-isolate
extends: base.yaml
timeline:
  - { label: alone, at: 5s, isolate: leader, for: 8s }
  - { label: meanwhile, after: 2s, write: { keys: key-11..key-20, level: quorum } }
  - { label: back, when: { ended: alone } }
expect:
  metrics: { elections: { at-least: 2 }, members-removed: { equals: 0 }, dropped-messages: { at-least: 50 } }
