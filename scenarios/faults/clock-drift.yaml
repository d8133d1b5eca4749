# yaml-language-server: $schema=../schema.json
# Clock drift: node-2's wall clock runs 10% slow. After fifteen seconds it is 1.5 s behind, so its overwrites
# are acknowledged and then lost to earlier writes.
format: 1
name: fault-clock-drift
extends: base.yaml
timeline:
  - { label: drift, at: 5s, clock-drift: { target: node-2, rate: -10% } }
  - { label: first, at: 20s, write: { keys: key-1..key-5, via: node-1 } }
  - { label: second, write: { keys: key-1..key-5, via: node-2 } }
  - { label: rest, when: { quiet: 2s } }
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
