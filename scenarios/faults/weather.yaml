# yaml-language-server: $schema=../schema.json
# Bursts: in a third of all seconds, a link loses half of its datagrams. No acknowledged write is lost.
format: 1
name: fault-weather
extends: base.yaml
timeline:
  - { label: rough, at: 5s, weather: { share: 33%, slot: 1s, loss: 50% }, for: 20s }
  - { label: more, write: { keys: key-11..key-40, level: quorum } }
  - { label: over, when: { ended: rough } }
expect:
  metrics: { dropped-messages: { at-least: 50 }, lost-writes: { equals: 0 } }
