# yaml-language-server: $schema=../schema.json
# Responsibilities when a node dies: the coordinator removes it. Nothing else is needed while enough copies
# are left.
format: 1
extends: ../base.yaml
client: { write: quorum, read: quorum }
timeline:
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: D5, when: { quiet: 5s }, read: { keys: key-1..key-150 }, expect: value }
expect:
  vacuous: [no-stale-read-after-repair] # nothing is repaired
