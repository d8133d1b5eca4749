# yaml-language-server: $schema=../schema.json
# Flap: the leader's links are down for one second in every two. Leadership moves at the first failure and
# does not return.
format: 1
name: fault-flap
extends: base.yaml
timeline:
  - { label: loose, at: 5s, flap: { period: 2s, share: 50%, from: leader }, for: 10s }
  - { label: fixed, when: { ended: loose } }
expect:
  metrics: { elections: { at-least: 2 }, members-removed: { equals: 0 }, dropped-messages: { at-least: 50 } }
