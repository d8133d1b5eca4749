# yaml-language-server: $schema=../schema.json
# Nodes join, so leaders with long leases are moved away and transfer their leadership. The other
# nodes' messages take long to reach node-1, while those of clients reach it at once.
format: 1
name: nemesis-groups-transfers
cluster: { nodes: 6, founders: 3, clients: 8, partitions: 1, placement: ring }
membership: { remove-after: never, join-timeout: 1s }
raft: { heartbeat: 100ms, election: 1s..2s }
replicate: { raft: { reads: lease } }
client: { try-timeout: 40ms, timeout: 4s, avoid-silent: 0s }
timeline:
  - { label: slow, at: 2s, slow-link: { from: [node-2, node-3, node-4, node-5, node-6], to: node-1, one-way: true, extra: 150ms }, for: 8s }
  - { label: work, at: 3s, workload: { keys: key-1..key-2, for: 5s, clients: 8, mix: { read: 80%, write: 20% }, think: 5ms..30ms }, background: true }
  - { label: join, at: { pick: 2s..3s }, restart: [node-4, node-5, node-6] }
check: [linearizable, replicas-converge, no-under-replicated-partitions, raft-election-safety, rebalance-finishes]
expect: { vacuous: [rebalance-finishes] }
