# yaml-language-server: $schema=../schema.json
# A bounded nemesis against commits. Half of all messages are late or lost, and leaders change faster than
# they replicate, so logs hold uncommitted entries of many terms.
format: 1
name: nemesis-raft-terms
cluster: { nodes: 3, clients: 1, partitions: 1, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 200ms, join-backoff: 50ms, join-backoff-max: 200ms }
raft: { heartbeat: 90ms, election: 100ms..120ms, pre-vote: false, check-quorum: false, entries-per-append: 1, appends-in-flight: 1 }
network: { latency-by-purpose: { consensus: { mixture: [{ latency: 1ms..5ms }, { latency: 50ms..300ms }] } } }
disk: { sync: 1ms..20ms }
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
    drops: { fault: loss, every: 1ms..100ms, for: 500ms..1s, share: 5%..30% }
    cycle: { fault: crash-loop, every: 1ms..1s, for: 2s..4s, target: random, down: 50ms..500ms, up: 50ms..500ms }
limits: { settle: 60s, settle-quiet: 1s, core: none }
check: [raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive]
expect: { vacuous: [raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive] }
