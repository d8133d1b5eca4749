# yaml-language-server: $schema=../schema.json
# Cleanup: node-4 takes over some partitions, and their former owners drop their copies. The keys are then
# deleted and their tombstones expire. Without the cleanup, they would come back when node-4 leaves.
format: 1
name: fault-cleanup
extends: base.yaml
cluster: { nodes: 4, initial-members: 3, partitions: 8 }
tombstones: { rule: grace, grace: 10s }
timeline:
  - { label: grow, at: 5s, join: node-4 }
  - { label: cleanup, at: 15s, cleanup: nodes }
  - { label: forget, at: 25s, delete: key-1..key-10 }
  - { label: shrink, at: 2m, leave: node-4 }
  - { label: gone, after: 10s, read: { keys: key-1..key-10, level: all }, expect: not-found }
check: [acknowledged-writes-survive, no-resurrection]
expect:
  metrics: { members-removed: { equals: 1 } }
