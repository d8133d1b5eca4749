# yaml-language-server: $schema=../schema.json
# All nodes lose power at once, repeatedly, while clients write. Is every acknowledged write on a disk? Disks
# are slow and tear writes, and nodes write a snapshot every few records. For `rejoin fuzz`, with each
# mechanism.
format: 1
name: outages
cluster: { nodes: 3, clients: 4, partitions: 4, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: { pick: [2, 10] }, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [4, 8192] }, trailing-entries: { pick: [0, 8] } }
store: { snapshot-log: { pick: [256B, 1KiB, 4MiB] } }
disk: { sync: { pick: [500us..2ms, 5ms..40ms, 50ms..150ms] } }
coordinator: { timeout: 300ms }
versions: timestamp
gate: fence
sync: { merkle: { period: 500ms } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 400ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: load, at: { pick: 0s..1s }, workload: { keys: key-1..key-30, for: 12s, clients: 4, mix: { read: 15%, write: 75%, delete: 10% }, think: 5ms..60ms }, background: true }
  - { label: look, at: 20s, read: { keys: key-1..key-30, clients: 4 } }
  - { label: show-1, read: { keys: key-1..key-30, via: node-1, direct: true, clients: 4 } }
  - { label: show-2, read: { keys: key-1..key-30, via: node-2, direct: true, clients: 4 } }
  - { label: show-3, read: { keys: key-1..key-30, via: node-3, direct: true, clients: 4 } }
nemesis:
  from: { pick: [0s, 1s] }
  until: 13s
  mode: outages
  faults:
    power: { fault: crash, every: 500ms..4s, for: 100ms..1s, target: nodes }
    crash: { every: 500ms..4s, for: 100ms..3s, target: { pick: [random, majority, leader] }, of: { pick: [machine, process] } }
    torn: { fault: torn-write, every: 500ms..3s, for: 500ms..2s, target: { pick: [random, majority] } }
    crawl: { fault: slow-disk, every: 1s..4s, for: 500ms..2s, target: { pick: [random, nodes] }, factor: 2..30 }
    isolate: { every: 1s..4s, for: 300ms..2s, target: random, direction: { pick: [in, out, both] } }
    loss: { every: 1s..4s, for: 500ms..3s, share: 1%..20% }
limits: { settle: 20s, settle-quiet: 2s }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, no-stale-read, read-your-writes, replicas-converge, no-duplicate-nodes, membership-agrees, one-map-an-epoch, no-under-replicated-partitions, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive, raft-leader-exists, raft-followers-catch-up]
expect: { vacuous: [raft-leader-completeness, merge-never-regresses, no-stale-read-after-repair] }
