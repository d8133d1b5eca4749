# yaml-language-server: $schema=../schema.json
# Heal: a partition that ends before any member is removed has no effect except lost messages.
format: 1
name: fault-heal
extends: base.yaml
timeline:
  - { label: cut, at: 5s, partition: [[node-1, node-2], [node-3]] }
  - { label: heal, after: 4s, heal: {} }
  - { label: later, after: 30s }
expect:
  metrics: { members-removed: { equals: 0 }, dropped-messages: { at-least: 50 } }
