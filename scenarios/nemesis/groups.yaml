# yaml-language-server: $schema=../schema.json
# The whole bounded nemesis against one Raft group for each partition, with every kind of read and
# frequent snapshots. Members are removed and return, so replicas move while clients work.
format: 1
name: nemesis-groups
cluster: { nodes: 5, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 2s, join-backoff: 250ms, join-backoff-max: 2s }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [8, 8192] }, trailing-entries: 2, snapshot-chunk: 128B }
replicate: { raft: { reads: { pick: [read-index, log] } } }
client: { try-timeout: 500ms, timeout: 4s, avoid-silent: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-24, clients: 4 } }
  - { label: work, at: 2s, workload: { keys: key-1..key-24, for: 40s, clients: 4, mix: { read: 50%, write: 40%, delete: 10% }, think: 50ms..600ms } }
  - { label: look, at: 60s, read: { keys: key-1..key-24, clients: 4 } }
nemesis: { preset: all, from: 3s, until: 43s }
limits: { settle: 60s, settle-quiet: 4s }
check: [linearizable, acknowledged-writes-survive, replicas-converge, last-reads-answered, no-resurrection, applied-exactly-once, no-under-replicated-partitions, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive, rebalance-finishes]
expect: { vacuous: [rebalance-finishes, raft-leader-completeness] }
