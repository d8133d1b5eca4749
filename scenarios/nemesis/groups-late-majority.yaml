# yaml-language-server: $schema=../schema.json
# One node campaigns in vain for a long time. Then a second one returns, with a shorter log.
format: 1
name: nemesis-groups-late-majority
cluster: { nodes: 3, partitions: 1 }
replicate: raft
membership: { remove-after: never }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-5, for: 45s, think: 300ms } }
  - { at: 2s, crash: node-3, for: { pick: 20s..30s } }
  - { at: 3s, set: { a: 1 } }
  - { at: 6s, crash: node-2, for: 40s }
check: [failover-is-timely, linearizable]
