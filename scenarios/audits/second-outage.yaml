# yaml-language-server: $schema=../schema.json
# A node fails, recovers and fails again. Is the second failure detected as quickly as the first?
format: 1
name: second-outage
cluster: { nodes: 3, partitions: 4 }
membership: { remove-after: never }
timeline:
  - { label: first, at: 20s, crash: node-3, for: 30s }
  - { label: second, at: 80s, crash: node-3, for: 1m }
check: [detection-stays-timely]
