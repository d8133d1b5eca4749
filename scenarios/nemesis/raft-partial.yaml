# yaml-language-server: $schema=../schema.json
# A permanent partial partition with a mild nemesis. node-1, node-2 and node-3 reach each other, node-4
# reaches only node-2, and node-5 only node-3. The first three are a majority, and their leader must not be
# disrupted.
format: 1
name: nemesis-raft-partial
cluster: { nodes: 5, clients: 1, partitions: 1, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 1000, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 50ms, election: 150ms..300ms }
disk: { sync: 1ms..20ms }
versions: timestamp
sync: none
client: { try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: cut-4, at: { pick: 3s..6s }, partial-partition: { one: node-4, other: [node-1, node-3, node-5] }, may-miss: true }
  - { label: cut-5, at: { pick: 3s..6s }, partial-partition: { one: node-5, other: [node-1, node-2] }, may-miss: true }
  - { label: after, at: 15s, set: { mode: fast } }
nemesis:
  swarm: false
  from: 1s
  until: 10s
  epoch: 4s..5s
  rest: 200ms..200ms
  preset: mild
limits: { settle: 30s, settle-quiet: 1s, heal: false, core: none }
check: [raft-leader-exists, raft-election-safety, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive]
expect: { vacuous: [raft-leader-completeness] }
