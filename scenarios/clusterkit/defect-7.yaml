# yaml-language-server: $schema=../schema.json
# Defect 7: node-3 is cut off and starts elections alone, raising its term each time. This is harmless at
# first, because the others ignore non-members. But once it is restarted and added, its first reply carries
# that term, and the leader steps down.
format: 1
extends: base.yaml
cluster: { nodes: 4 }
timeline:
  - { label: start, restart: [node-2, node-3, node-4] }
  - { label: T1, isolate: node-3 }
  - { label: T3, remove: true }
  - { label: T4, after: 5s, heal: true }
  - { label: back, after: 5s, crash: { target: node-3, of: process }, for: 1s }
  - { label: T5, remove: true }
  - { label: end, after: 15s }
check: [raft-election-safety, acknowledged-writes-survive]
expect:
  metrics: { members-removed: { equals: 1 }, elections: { equals: 2 } }
