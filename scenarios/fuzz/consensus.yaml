# yaml-language-server: $schema=../schema.json
# Logs are compacted every few entries, leaders are deposed repeatedly, consensus messages are late, members
# come and go, and sometimes all nodes lose power. Does each server keep its votes and entries, and apply all
# committed ones? For `rejoin fuzz`: each seed draws different faults and Raft settings.
format: 1
name: consensus
cluster: { nodes: 5, founders: { pick: [3, 4, 5] }, clients: 3, partitions: { pick: [4, 4, 4, 400] }, replication: 3 }
membership: { interval: { pick: [150ms, 500ms] }, timeout: 120ms, failures: { pick: [2, 4] }, join-timeout: 400ms, join-backoff: 100ms, join-backoff-max: 400ms, orphan-timeout: 1s }
raft:
  heartbeat: 80ms
  election: { pick: [160ms..220ms, 200ms..400ms, 300ms..600ms] }
  pre-vote: { pick: [true, false] }
  check-quorum: { pick: [true, true, false] }
  learners: { pick: [true, false] }
  voters-max: { pick: [3, 7] }
  entries-per-append: { pick: [1, 3, 64] }
  appends-in-flight: { pick: [1, 4, 8] }
  snapshot-entries: { pick: [1, 3, 10, 40] }
  trailing-entries: { pick: [0, 0, 2, 20] }
  snapshot-chunk: { pick: [200B, 2KiB, 64KiB] }
disk: { sync: { pick: [1ms..3ms, 1ms..30ms, 20ms..80ms] } }
versions: timestamp
sync: none
client: { write: quorum, read: quorum, try-timeout: 200ms, timeout: 2s, avoid-silent: 500ms }
x-settings: &settings { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1 }
timeline:
  - { label: load, write: { keys: key-1..key-8, clients: 3 } }
  - { label: set-1, at: 1s, set: *settings, background: true }
  - { label: start-4, at: { pick: 1s..6s }, restart: { target: node-4, if-down: true }, may-miss: true }
  - { label: set-2, at: 3s, set: *settings, background: true }
  - { label: large, at: { pick: 3s..8s }, set: { big-1: { size: { pick: [1KiB, 30KiB, 60KiB] } }, big-2: { size: 20KiB }, big-3: { size: 20KiB }, big-4: { size: 20KiB } }, background: true }
  - { label: start-5, at: { pick: 2s..8s }, restart: { target: node-5, if-down: true }, may-miss: true }
  - { label: change, at: 4s, overwrite: { keys: [key-1..key-8, key-1..key-8], clients: 2, every: 500ms }, background: true }
  - { label: set-3, at: 5s, set: *settings, background: true }
  - { label: set-4, at: 7s, set: *settings, background: true }
  - { label: set-5, at: 9s, set: *settings, background: true }
  - { label: set-6, at: 11s, set: *settings, background: true }
  - { label: after, at: 14s, set: { mode: fast } }
  - { label: show, read: { keys: key-1..key-8, clients: 3 } }
nemesis:
  from: { pick: [0s, 1s] }
  until: 13s
  mode: outages
  faults:
    topple: { fault: isolate, every: 300ms..3s, for: 200ms..900ms, target: leader, direction: { pick: [in, out, both] } }
    behead: { fault: crash, every: 500ms..4s, for: 200ms..2s, target: leader, of: { pick: [machine, process] } }
    headless: { fault: crash, every: 1s..4s, for: 200ms..1s, target: leader, when: { rebalanced: any } }
    crash: { every: 500ms..4s, for: 200ms..4s, target: { pick: [random, minority, majority] } }
    power: { fault: crash, every: 2s..8s, for: 200ms..1s, target: nodes }
    behind: { fault: isolate, every: 500ms..4s, for: 500ms..4s, target: random, direction: { pick: [in, out, both] } }
    apart: { fault: random-partition, every: 1s..5s, for: 300ms..2s, share: 20%..60%, symmetric: { pick: [true, false] } }
    late: { fault: reorder, every: 200ms..3s, for: 500ms..4s, share: 5%..50%, by: { pick: [10ms..100ms, 50ms..600ms] } }
    loss: { every: 500ms..4s, for: 500ms..3s, share: 1%..30% }
    duplicate: { every: 500ms..4s, for: 500ms..4s, share: 5%..50% }
    torn: { fault: torn-write, every: 1s..5s, for: 500ms..2s, target: { pick: [random, minority] } }
limits: { settle: 40s, settle-quiet: 1s }
check: [applied-exactly-once, no-duplicate-nodes, membership-agrees, one-map-an-epoch, no-under-replicated-partitions, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-acknowledged-entries-survive, raft-leader-exists, raft-followers-catch-up]
expect: { vacuous: [applied-exactly-once, raft-leader-completeness] }
