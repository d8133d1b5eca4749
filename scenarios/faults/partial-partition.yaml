# yaml-language-server: $schema=../schema.json
# Partial partition: the leader, node-1, and node-3 cannot reach each other, but node-2 reaches both. The
# leader stays, because node-2 will not vote for another. But its health checks fail, so it removes a healthy
# node.
format: 1
name: fault-partial-partition
extends: base.yaml
timeline:
  - { label: apart, at: 10s, partial-partition: { one: node-1, other: node-3 }, for: 40s }
  - { label: gone, when: { removed: node-3 } }
expect:
  metrics: { members-removed: { equals: 1 }, elections: { equals: 1 }, dropped-messages: { at-least: 50 } }
