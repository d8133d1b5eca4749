# yaml-language-server: $schema=../schema.json
# Clock rate: the leader's clocks run at a twentieth of normal speed. Its heartbeats miss the election
# timeout, so the followers elect a new leader. Leadership depends on timers, not on wall clocks.
format: 1
name: fault-clock-rate
extends: base.yaml
timeline:
  - { label: slow, at: 5s, clock-rate: { target: leader, rate: -95% }, for: 10s }
  - { label: more, write: { keys: key-11..key-20 } }
  - { label: over, when: { ended: slow } }
expect:
  metrics: { elections: { at-least: 2 } }
