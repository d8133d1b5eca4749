# yaml-language-server: $schema=../schema.json
# A bounded nemesis against votes. On slow links and disks, two of three nodes repeatedly start elections at
# nearly the same time, while the third crashes and restarts faster than it syncs.
format: 1
name: nemesis-raft-votes
cluster: { nodes: 3, clients: 1, partitions: 1, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 200ms, join-backoff: 50ms, join-backoff-max: 200ms }
raft: { heartbeat: 50ms, election: 300ms..310ms, pre-vote: false }
disk: { sync: 20ms..60ms }
versions: timestamp
sync: none
client: { try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: after, at: 20s, set: { mode: fast } }
nemesis:
  swarm: false
  from: 1s
  until: 19s
  epoch: 4s..5s
  rest: 200ms..200ms
  faults:
    cycle: { fault: crash-loop, every: 1ms..10ms, for: 2s..4s, target: random, down: 1ms..5ms, up: 30ms..120ms }
    lag: { fault: slow-link, every: 1ms..10ms, for: 1s..4s, extra: 1ms..150ms, from: all }
limits: { settle: 60s, settle-quiet: 1s }
check: [raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists, raft-acknowledged-entries-survive, raft-followers-catch-up]
expect: { vacuous: [raft-leader-completeness] }
