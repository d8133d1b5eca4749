# yaml-language-server: $schema=../schema.json
# Corrupt: one bit is flipped in 10% of datagrams. Receivers detect this by the frame's checksum, and reject
# it.
format: 1
name: fault-corrupt
extends: base.yaml
timeline:
  - { label: noise, at: 5s, corrupt: 10%, for: 10s }
  - { label: more, write: { keys: key-11..key-40, level: quorum } }
  - { label: over, when: { ended: noise } }
expect:
  metrics: { corrupted-messages: { at-least: 20 }, lost-writes: { equals: 0 } }
