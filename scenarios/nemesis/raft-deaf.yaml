# yaml-language-server: $schema=../schema.json
# A bounded nemesis around one permanent cut. The leader at that moment can send but not receive, and must
# give way to a leader that can commit.
format: 1
name: nemesis-raft-deaf
cluster: { nodes: 3, clients: 1, partitions: 1, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 3, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 50ms, election: 150ms..300ms }
disk: { sync: 1ms..20ms }
versions: timestamp
sync: none
client: { try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: deaf, at: { pick: 3s..6s }, isolate: { target: leader, direction: in }, may-miss: true }
  - { label: after, at: 15s, set: { mode: fast } }
nemesis:
  swarm: false
  from: 1s
  until: 10s
  epoch: 4s..5s
  rest: 200ms..200ms
  preset: mild
limits: { settle: 10s, settle-quiet: 1s, heal: false, core: none }
check: [raft-leader-exists, raft-election-safety, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive]
expect: { vacuous: [raft-leader-completeness] }
