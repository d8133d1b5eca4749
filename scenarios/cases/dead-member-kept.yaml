# yaml-language-server: $schema=../schema.json
# Node-3 dies, and node-4 replaces it. Nothing removes node-3, which keeps its partitions, so after one more
# failure some writes have no quorum. After grafana/loki#3919.
format: 1
name: case-dead-member-kept
extends: base.yaml
cluster: { nodes: 4, initial-members: 3 }
membership: { detector: none }
timeline:
  - { label: dead, at: 5s, crash: node-3 }
  - { label: replacement, at: 6s, join: node-4 }
  - { label: another, at: 40s, crash: node-2 }
  - { label: more, after: 1s, overwrite: { keys: key-1..key-10, via: node-1 } }
check: [acknowledged-writes-survive, { operations-succeed: { availability: 100% } }]
expect:
  violates: [operations-succeed]
