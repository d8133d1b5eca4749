# yaml-language-server: $schema=../schema.json
# Crashes, cuts and losses against replication by a primary, with each way to fail over and to
# catch up. Nodes that stay away are removed, so partitions also move.
format: 1
name: nemesis-primary
cluster: { nodes: { pick: [3, 5] }, clients: 3, partitions: 4 }
membership: { interval: 300ms, timeout: 100ms, failures: 3, remove-after: { pick: [1s, never] }, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [10, 8192] }, trailing-entries: 2 }
replicate:
  primary:
    lag: 1s
    min-in-sync: { pick: [1, 2] }
    eligible: { pick: [true, false] }
    failover: { pick: [in-sync, longest-log] }
    diverged: { pick: [truncate, copy] }
    fence: { pick: [true, false] }
    resume: { pick: [true, false] }
sync: { delta-log: { backlog: { pick: [300B, 1MiB] } } }
versions: { pick: [none, timestamp] }
fetch: { timeout: 1s, chunk: { pick: [100B, 64KiB] } }
client: { try-timeout: 250ms, timeout: 1s, avoid-silent: 500ms }
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-40, clients: 3 } }
  - { label: work, workload: { keys: key-1..key-40, for: 10s, clients: 3, mix: { read: 30%, write: 60%, delete: 10% }, think: 50ms..300ms } }
nemesis:
  mode: outages
  from: 2s
  until: 12s
  faults:
    crash: { every: 500ms..2s, for: 200ms..3s, target: { pick: [random, primary(key-1), leader] } }
    restart: { every: 300ms..2s, target: random, wipe: false }
    isolate: { every: 1s..4s, for: 500ms..3s, target: random, direction: { pick: [in, out, both] } }
    pause: { every: 2s..5s, for: 500ms..2s, target: random }
    loss: { every: 1s..3s, for: 1s..3s, share: 5%..20% }
limits: { settle: 60s }
check: [acknowledged-writes-survive, primary-reads-fresh, replicas-converge, rebalance-finishes]
expect: { vacuous: [rebalance-finishes] }
