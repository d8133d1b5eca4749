# yaml-language-server: $schema=../schema.json
# The audits check the leaders and the state of Raft groups across a crash and an isolation.
format: 1
name: audited-raft
cluster: { nodes: 3, partitions: 2 }
membership: { remove-after: never }
replicate: { raft: { reads: lease } }
timeline:
  - { at: 1s, write: key-1..key-5 }
  - { at: 3s, crash: node-3, for: 3s }
  - { at: 4s, write: key-6..key-10 }
  - { at: 10s, isolate: leader, for: 8s }
  - { at: 90s, read: key-1..key-10 }
limits: { audit: true }
check: [leases-disjoint, raft-isolated-servers-yield, raft-leader-waits, replica-states-match]
