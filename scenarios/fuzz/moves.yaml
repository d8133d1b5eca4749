# yaml-language-server: $schema=../schema.json
# Partitions move while clients read them. Repairs are slow, and leaders crash while they publish a new map.
# Does a node serve a partition before it has the data? For `rejoin fuzz`, with each mechanism, with and
# without gates.
format: 1
name: moves
cluster: { nodes: 5, clients: 4, partitions: { pick: [4, 8, 16] }, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 2, join-timeout: 500ms, join-backoff: 100ms, join-backoff-max: 500ms }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [5, 8192] }, trailing-entries: { pick: [0, 10] } }
network: { latency-by-purpose: { repair: { pick: [1ms..5ms, 20ms..100ms, 50ms..300ms] } } }
coordinator: { timeout: 300ms }
versions: timestamp
gate: fence
sync: { merkle: { period: 500ms } }
fetch: { in-flight: { pick: [2, 8] }, chunk: { pick: [100B, 64KiB] }, timeout: 1s, backoff: 200ms }
client: { write: quorum, read: quorum, try-timeout: 400ms, timeout: 2s, avoid-silent: 500ms, cached-map: { pick: [true, false] }, map-refresh: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-24, clients: 4 } }
  - { label: change, at: 1s, workload: { keys: key-1..key-24, for: 11s, clients: 3, mix: { read: 40%, write: 52%, delete: 8% }, think: 30ms..200ms, read-level: { pick: [one, quorum] } }, background: true }
  - { label: peek-1, at: 3s, read: { keys: [key-1..key-24, key-1..key-24], via: node-1, direct: true, clients: 4, every: 400ms }, background: true }
  - { label: peek-2, at: 7s, read: { keys: [key-1..key-24, key-1..key-24], via: node-2, direct: true, clients: 4, every: 400ms }, background: true }
  - { label: show-1, at: 15s, read: { keys: key-1..key-24, via: node-1, direct: true, clients: 4 } }
  - { label: show-2, read: { keys: key-1..key-24, via: node-2, direct: true, clients: 4 } }
  - { label: show-3, read: { keys: key-1..key-24, via: node-3, direct: true, clients: 4 } }
  - { label: show-4, read: { keys: key-1..key-24, via: node-4, direct: true, clients: 4 } }
nemesis:
  from: { pick: [0s, 1s] }
  until: 9s
  mode: outages
  faults:
    crash: { every: 1s..4s, for: 500ms..4s, target: { pick: [random, leader] } }
    headless: { fault: crash, every: 500ms..3s, for: 300ms..2s, target: leader, when: { rebalanced: any } }
    relay: { fault: crash, every: 1s..4s, for: 300ms..2s, target: random, when: { repair-started: any } }
    isolate: { every: 1s..4s, for: 500ms..3s, target: { pick: [random, leader] }, direction: { pick: [in, out, both] } }
    partition: { every: 2s..5s, for: 500ms..3s, groups: { pick: [[[minority], [others]], [[leader], [others]]] } }
    loss: { every: 1s..4s, for: 500ms..3s, share: 1%..20% }
    duplicate: { every: 1s..4s, for: 500ms..3s, share: 1%..30% }
    reorder: { every: 1s..4s, for: 500ms..3s, share: 1%..30%, by: 1ms..10ms }
limits: { settle: 40s, settle-quiet: 2s }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, replicas-converge, owner-change-synced, repair-is-bounded, no-duplicate-nodes, membership-agrees, one-map-an-epoch, no-under-replicated-partitions, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive, raft-leader-exists, raft-followers-catch-up]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair, monotonic-reads, owner-change-synced, raft-leader-completeness] }
