# yaml-language-server: $schema=../schema.json
# Nodes crash, are cut off and return while clients write, overwrite, delete and read. Does a returning node
# serve stale data? For `rejoin fuzz`: each seed draws different faults.
format: 1
name: partition-rejoin
# The last client makes the spot reads.
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
# Tiny batches and thresholds let a few keys take the paths that would otherwise need millions.
raft:
  heartbeat: 100ms
  election: 300ms..600ms
  entries-per-append: { pick: [64, 1] }
  snapshot-entries: { pick: [8192, 4] }
  trailing-entries: { pick: [1024, 0] }
store: { snapshot-log: { pick: [1MiB, 2KiB] } }
coordinator: { timeout: 300ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms, page: { pick: [4096, 2] }, chunk: { pick: [64KiB, 100B] } }
# With `all`, no copy is a spare one. With 15s, retries outlast a failover.
client: { write: { pick: [quorum, quorum, quorum, all] }, read: quorum, try-timeout: 500ms, timeout: { pick: [3s, 3s, 15s] }, avoid-silent: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-20, clients: 3 } }
  # Some seeds overwrite only one key, or stop writing early, so that no later write hides a loss.
  - { label: overwrite, at: 3s, overwrite: { keys: [&some { pick: [key-1..key-20, key-1] }, *some], clients: 3, every: { pick: [900ms, 300ms] } }, background: true }
  - { label: grow, at: 4s, write: { keys: key-21..key-50, clients: 3, every: { pick: [1200ms, 400ms] } }, background: true }
  - { label: forget, at: 9s, delete: { keys: key-11..key-14, clients: 1, every: 2s }, background: true }
  - { label: ask, at: 5s, read: { keys: key-1..key-20, clients: 2, every: 1s }, background: true }
  - { label: change, at: 6s, set: { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1, s9: 1, s10: 1 }, background: true }
  - { label: power-cut, at: { pick: 6s..18s }, restart: { pick: [nodes, node-1, node-2, node-3] }, may-miss: true }
  - { label: read-1, at: 25s, read: { keys: key-1..key-50, via: node-1, direct: true, clients: 3, may-miss: true } }
  - { label: read-2, read: { keys: key-1..key-50, via: node-2, direct: true, clients: 3, may-miss: true } }
  - { label: read-3, read: { keys: key-1..key-50, via: node-3, direct: true, clients: 3, may-miss: true } }
  # A majority must serve these, even if the third node is still down or cut off.
  - { label: serve, at: 34s, workload: { keys: key-51, operations: 9, clients: 3 } }
nemesis:
  from: 3s
  until: 20s
  mode: bounded
  epoch: 4s..6s
  rest: 3s..4s
  repair: 4s
  lasting: 25%
  faults:
    crash: { every: 2s..6s, for: 1s..5s, target: { pick: [random, leader] } }
    isolate: { every: 2s..6s, for: 1s..5s, target: { pick: [random, leader] } }
    partition: { every: 3s..8s, for: 1s..5s, groups: { pick: [[[minority], [others]], [[leader], [others]]] } }
    loss: { every: 2s..6s, for: 500ms..4s, share: 1%..15% }
    duplicate: { every: 3s..8s, for: 500ms..4s, share: 1%..20% }
    reorder: { every: 3s..8s, for: 500ms..4s, share: 1%..20% }
    restart: { every: 5s..12s, target: random, wipe: { pick: [false, true, data, half] } }
    pause: { every: 3s..8s, for: 300ms..3s, target: { pick: [random, leader] } }
    slow-disk: { every: 4s..9s, for: 500ms..3s, target: random, factor: 2..50 }
    blink: { fault: crash-loop, every: 3s..8s, for: 1s..3s, target: random, down: 1ms..20ms, up: 300ms..1s }
    lost-replies: { fault: loss, every: 3s..8s, for: 1s..4s, share: 30%, from: nodes, to: clients, one-way: true }
limits: { settle: 20s, settle-quiet: 2s, audit: true, spot-reads: true }
check:
  - no-stale-read-after-repair
  - acknowledged-writes-survive
  - merge-never-regresses
  - no-duplicate-nodes
  - one-map-an-epoch
  - raft-election-safety
  - raft-log-matching
  - raft-leader-completeness
  - raft-state-machine-safety
  - raft-leader-exists
  - applied-exactly-once
  - no-under-replicated-partitions
  - raft-acknowledged-entries-survive
  - raft-followers-catch-up
  - majority-serves
  - storage-is-bounded
  - { pick: [returns-to-normal, none, none, none, none, none, none, none] }
  # A full copy sends each record once. A node may copy for two reasons: it returns, and it gains a partition.
  - { pick: [{ repair-is-bounded: { repeats: 1 } }, none, none, none] }
expect:
  vacuous: [applied-exactly-once, raft-leader-completeness, merge-never-regresses, no-stale-read-after-repair, majority-serves,
    returns-to-normal, repair-is-bounded]
# core: `rejoin list scenarios` shows this file by default.
