# yaml-language-server: $schema=../schema.json
# Clock offset: node-2's wall clock is an hour behind. With timestamps as versions, its writes look older than
# those that they replace, so they are acknowledged and lost.
format: 1
name: fault-clock-offset
extends: base.yaml
timeline:
  - { label: behind, at: 5s, clock-offset: { target: node-2, by: -1h } }
  - { label: first, at: 20s, write: { keys: key-1..key-5, via: node-1 } }
  - { label: second, write: { keys: key-1..key-5, via: node-2 } }
  - { label: rest, when: { quiet: 2s } }
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
