# yaml-language-server: $schema=../schema.json
# Join: node-4 is no initial member. It starts on an empty disk, joins, and copies its partitions.
format: 1
name: fault-join
extends: base.yaml
cluster: { nodes: 4, initial-members: 3 }
timeline:
  - { label: join, at: 5s, join: node-4 }
  - { label: joined, when: { joined: node-4 } }
  - { label: copied, when: { quiet: 2s }, read: { keys: key-1..key-10 }, expect: value }
expect:
  metrics: { repairs-completed: { at-least: 1 } }
