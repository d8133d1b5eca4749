# yaml-language-server: $schema=../schema.json
# Responsibilities when two nodes accept conflicting writes: no component tracks the conflict, and each side
# of the partition keeps its own value.
format: 1
extends: ../base.yaml
timeline:
  - { label: T1, remove: true }
  - { label: T2, remove: true }
  - { label: T3, remove: true }
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: C1, at: 30s, partition: [[node-1], [node-2, node-3]] }
  - { label: C2, overwrite: { keys: key-1..key-10, via: node-1 }, background: true }
  - { label: C3, overwrite: { keys: key-1..key-10, via: node-2 } }
  - { label: C4, after: 2s, heal: true }
  - { label: C5, when: { quiet: 5s }, read: { keys: key-1..key-10, via: node-1, direct: true }, expect: value }
expect:
  violates: [no-stale-read, replicas-converge]
