# yaml-language-server: $schema=../schema.json
# Clock step: a time daemon sets node-2's wall clock back by an hour. Its writes then look older than those
# that they replace, so they are acknowledged and lost.
format: 1
name: fault-clock-step
extends: base.yaml
timeline:
  - { label: step, at: 5s, clock-step: { target: node-2, by: -1h } }
  - { label: first, at: 20s, write: { keys: key-1..key-5, via: node-1 } }
  - { label: second, write: { keys: key-1..key-5, via: node-2 } }
  - { label: rest, when: { quiet: 2s } }
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
