# yaml-language-server: $schema=../schema.json
# Slow link: the leader's outgoing messages take a second longer. Its followers time out and elect a new
# leader, and nothing is lost.
format: 1
name: fault-slow-link
extends: base.yaml
timeline:
  - { label: slow, at: 5s, slow-link: { extra: 900ms..1100ms, from: leader, one-way: true }, for: 5s }
  - { label: over, when: { ended: slow } }
expect:
  metrics: { elections: { at-least: 2 }, dropped-messages: { equals: 0 } }
