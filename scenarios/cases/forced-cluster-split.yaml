# yaml-language-server: $schema=../schema.json
# The same, but the two cannot reach node-1 when they return. They elect a leader, remove node-1 and serve
# clients, so there are two clusters even after the network has healed.
format: 1
name: case-forced-cluster-split
extends: forced-cluster-old-members.yaml
timeline:
  - { label: cut, at: 29s, partition: [[node-1], [node-2, node-3]], for: 30s }
  - { label: old, at: 45s, read: { keys: key-1..key-10, via: node-2 }, expect: value }
expect:
  violates: [one-cluster, read-your-writes]
