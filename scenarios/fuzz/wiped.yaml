# yaml-language-server: $schema=../schema.json
# One node returns, and another loses its disk before the first has caught up, which leaves one complete copy.
# Repairs are slow, and clients keep reading. Does a node serve data before it is repaired, or trust an empty
# disk as a source? For `rejoin fuzz`, with each mechanism.
format: 1
name: wiped
cluster: { nodes: 3, clients: 4, partitions: { pick: [2, 8] }, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 20, join-timeout: 500ms, join-backoff: 100ms, join-backoff-max: 500ms }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [5, 8192] }, trailing-entries: { pick: [0, 10] } }
network: { latency-by-purpose: { repair: { pick: [1ms..5ms, 20ms..100ms, 50ms..200ms] } } }
store: { snapshot-log: { pick: [1KiB, 4MiB] } }
coordinator: { timeout: 300ms }
versions: timestamp
gate: fence
sync: { merkle: { period: 500ms } }
fetch: { in-flight: { pick: [2, 8] }, chunk: { pick: [100B, 64KiB] }, timeout: 1s, backoff: 200ms }
client: { write: quorum, read: quorum, try-timeout: 400ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: load, write: { keys: key-1..key-24, clients: 4 } }
  - { label: change, at: 1s, workload: { keys: key-1..key-24, for: 8s, clients: 3, mix: { read: 40%, write: 52%, delete: 8% }, think: 20ms..150ms }, background: true }
  - { label: away, at: 2s, crash: { pick: [node-1, node-3] }, for: { pick: [500ms, 2500ms] } }
  - { label: lost, at: { pick: 4600ms..5500ms }, restart: { target: node-2, wipe: { pick: [true, data, half] } } }
  - { label: peek-1, at: 4s, read: { keys: [key-1..key-24, key-1..key-24], via: node-1, direct: true, clients: 4, every: 200ms }, background: true }
  - { label: peek-2, at: 4600ms, read: { keys: [key-1..key-24, key-1..key-24], via: node-2, direct: true, clients: 4, every: 200ms }, background: true }
  - { label: show-1, at: 13s, read: { keys: key-1..key-24, via: node-1, direct: true, clients: 4 } }
  - { label: show-2, read: { keys: key-1..key-24, via: node-2, direct: true, clients: 4 } }
  - { label: show-3, read: { keys: key-1..key-24, via: node-3, direct: true, clients: 4 } }
nemesis:
  from: 1s
  until: 9s
  mode: outages
  faults:
    loss: { every: 1s..4s, for: 500ms..3s, share: 1%..10% }
    duplicate: { every: 1s..4s, for: 500ms..3s, share: 1%..30% }
    reorder: { every: 1s..4s, for: 500ms..3s, share: 1%..30%, by: 1ms..10ms }
limits: { settle: 40s, settle-quiet: 2s }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, replicas-converge, no-duplicate-nodes, membership-agrees, one-map-an-epoch, no-under-replicated-partitions, raft-election-safety, raft-acknowledged-entries-survive, raft-leader-exists, raft-followers-catch-up]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair] }
