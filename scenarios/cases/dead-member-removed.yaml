# yaml-language-server: $schema=../schema.json
# The cure for dead-member-kept: an operator removes node-3, and the next failure costs no write.
format: 1
name: case-dead-member-removed
extends: dead-member-kept.yaml
timeline:
  - { label: forget, at: 15s, remove: node-3 }
expect:
  violates: []
  metrics: { members-removed: { equals: 1 }, failed-operations: { equals: 0 } }
