# yaml-language-server: $schema=../schema.json
# The audits check that each replica in the in-sync set has every acknowledged write.
format: 1
name: audited-primary
cluster: { nodes: 3, partitions: 2 }
membership: { remove-after: never }
replicate: primary
timeline:
  - { at: 1s, write: key-1..key-5 }
  - { at: 3s, crash: node-3, for: 3s }
  - { at: 4s, write: key-6..key-10 }
  - { at: 10s, isolate: leader, for: 8s }
  - { at: 90s, read: key-1..key-10 }
limits: { audit: true }
check: [in-sync-replicas-complete]
