# yaml-language-server: $schema=../schema.json
# Defect 3: two copies and 64 partitions, going from three nodes to two. A promoted replica is skipped as a
# source. In the 22 partitions whose primary died, the hook has no source for either replica, so the 22 new
# owners copy nothing and one copy is left.
format: 1
extends: base.yaml
cluster: { partitions: 64, replication: 2 }
timeline:
  - { label: T3, remove: true }
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: D3, when: { quiet: 5s } }
check: [replicas-converge, acknowledged-writes-survive]
expect:
  violates: [replicas-converge]
  metrics: { min-copies: { equals: 1 }, hooks-fired: { equals: 64 }, hooks-without-source: { equals: 44 } }
