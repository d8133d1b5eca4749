# yaml-language-server: $schema=../schema.json
# MTU: datagrams above 40 bytes are dropped silently. Health checks and votes get through, but data does not.
# The cluster looks healthy, while writes that need another node time out.
format: 1
name: fault-mtu
extends: base.yaml
timeline:
  - { label: hole, at: 5s, mtu: 40B, for: 20s }
  - { label: more, write: { keys: key-11..key-20, level: quorum } }
  - { label: over, when: { ended: hole } }
expect:
  metrics: { dropped-messages: { at-least: 5 }, members-removed: { equals: 0 } }
