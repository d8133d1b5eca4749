# yaml-language-server: $schema=../schema.json
# Remove: there is no failure detector, and an operator removes the running node-3, which exits.
format: 1
name: fault-remove
extends: base.yaml
membership: { detector: none }
timeline:
  - { label: remove, at: 5s, remove: node-3 }
  - { label: exited, when: { halted: node-3 } }
  - { label: after, write: { keys: key-11..key-20 }, expect: ok }
expect:
  metrics: { members-removed: { equals: 1 } }
