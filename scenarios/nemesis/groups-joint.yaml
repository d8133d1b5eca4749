# yaml-language-server: $schema=../schema.json
# Replicas move to a new node by joint consensus while clients write.
format: 1
name: nemesis-groups-joint
cluster: { nodes: 4, initial-members: 3, partitions: 8, clients: 2 }
replicate: { raft: { changes: joint } }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-30, for: 2s, clients: 2, think: 20ms } }
  - { at: 1s, join: node-4 }
check: [raft-quorums-decide, linearizable]
