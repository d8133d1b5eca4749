# yaml-language-server: $schema=../schema.json
# Nodes crash, are cut off and return while clients write, overwrite, delete and read. Does a returning node
# serve stale data? For `rejoin fuzz`: each seed draws different faults.
format: 1
name: partition-rejoin
cluster: { nodes: 3, clients: 3, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 3s, avoid-silent: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-20, clients: 3 } }
  - { label: overwrite, at: 3s, overwrite: { keys: [key-1..key-20, key-1..key-20], clients: 3, every: 900ms }, background: true }
  - { label: grow, at: 4s, write: { keys: key-21..key-50, clients: 3, every: 1200ms }, background: true }
  - { label: forget, at: 9s, delete: { keys: key-11..key-14, clients: 1, every: 2s }, background: true }
  - { label: ask, at: 5s, read: { keys: key-1..key-20, clients: 2, every: 1s }, background: true }
  - { label: change, at: 6s, set: { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1, s9: 1, s10: 1 }, background: true }
  - { label: read-1, at: 25s, read: { keys: key-1..key-50, via: node-1, direct: true, clients: 3 } }
  - { label: read-2, read: { keys: key-1..key-50, via: node-2, direct: true, clients: 3 } }
  - { label: read-3, read: { keys: key-1..key-50, via: node-3, direct: true, clients: 3 } }
nemesis:
  from: 3s
  until: 20s
  mode: bounded
  epoch: 4s..6s
  rest: 3s..4s
  repair: 4s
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
limits: { settle: 20s, settle-quiet: 2s, audit: true }
check: [no-stale-read-after-repair, acknowledged-writes-survive, merge-never-regresses, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists, applied-exactly-once, no-under-replicated-partitions, raft-acknowledged-entries-survive, raft-followers-catch-up]
expect: { vacuous: [applied-exactly-once, raft-leader-completeness, merge-never-regresses, no-stale-read-after-repair] }
