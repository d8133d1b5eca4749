# yaml-language-server: $schema=../schema.json
# Clock freeze: node-2's wall clock stops. Its later writes carry that old time, so they are acknowledged and
# then lost to other nodes' writes.
format: 1
name: fault-clock-freeze
extends: base.yaml
timeline:
  - { label: freeze, at: 5s, clock-freeze: node-2 }
  - { label: first, at: 20s, write: { keys: key-1..key-5, via: node-1 } }
  - { label: second, write: { keys: key-1..key-5, via: node-2 } }
  - { label: rest, when: { quiet: 2s } }
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
