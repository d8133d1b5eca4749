# yaml-language-server: $schema=../schema.json
# The leader dies just after committing a new map, possibly before any new owner has been notified. The next
# leader or the new owner itself must start the copy.
format: 1
name: case-leader-crash-before-hook
extends: base.yaml
cluster: { nodes: 5 }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: mapped, when: { rebalanced: any }, crash: leader }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, level: one, clients: 4 } }
