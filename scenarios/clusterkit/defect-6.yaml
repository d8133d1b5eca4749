# yaml-language-server: $schema=../schema.json
# Defect 6: the leader dies in the 2 s between the removal of node-3 and the rebalance. The next leader does
# not check the map, which still names node-3, and 30 of 64 partitions have one owner left.
format: 1
extends: base.yaml
cluster: { nodes: 4, partitions: 64, replication: 2 }
timeline:
  - { label: start, restart: [node-2, node-3, node-4] }
  - { label: T3, remove: true }
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: leader-dies, after: 1s, crash: { target: node-1, of: process } }
  - { label: leader-returns, after: 4s, restart: node-1 }
  - { label: end, after: 5s }
check: [no-under-replicated-partitions, acknowledged-writes-survive]
expect:
  violates: [no-under-replicated-partitions]
  metrics: { hooks-fired: { equals: 0 } }
