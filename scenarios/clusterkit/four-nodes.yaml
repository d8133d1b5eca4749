# yaml-language-server: $schema=../schema.json
# Four nodes and three copies: three nodes can still rebalance, each new copy has a source, and nothing is
# lost. ClusterKit needs one node more than it has copies.
format: 1
extends: base.yaml
cluster: { nodes: 4 }
timeline:
  - { label: start, restart: [node-2, node-3, node-4] }
  - { label: T5, expect: value }
expect:
  metrics: { hooks-fired: { equals: 30 }, hooks-without-source: { equals: 0 }, missing-keys: { equals: 0 } }
