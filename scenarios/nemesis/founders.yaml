# yaml-language-server: $schema=../schema.json
# A bounded nemesis against the initial members. From the start they crash, are cut off and lose their disks,
# while clients write each key once. Does an initial member ever skip a repair that it needs?
format: 1
name: nemesis-founders
cluster: { nodes: 3, clients: 3, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 3s, avoid-silent: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-50, clients: 3, every: 150ms }, background: true }
  - { label: read-1, at: 15s, read: { keys: key-1..key-50, via: node-1, direct: true, clients: 3 } }
  - { label: read-2, read: { keys: key-1..key-50, via: node-2, direct: true, clients: 3 } }
  - { label: read-3, read: { keys: key-1..key-50, via: node-3, direct: true, clients: 3 } }
nemesis:
  from: 0s
  until: 5s
  mode: bounded
  epoch: 4s..5s
  rest: 3s..4s
  repair: 4s
  faults:
    crash: { every: 1ms..500ms, for: 100ms..3s, target: { pick: [random, leader] } }
    isolate: { every: 1ms..500ms, for: 1s..3s, target: { pick: [random, leader] } }
    partition: { every: 1ms..800ms, for: 1s..3s, groups: { pick: [[[minority], [others]], [[leader], [others]]] } }
    loss: { every: 1ms..600ms, for: 500ms..4s, share: 1%..15% }
    duplicate: { every: 3s..8s, for: 500ms..4s, share: 1%..20% }
    reorder: { every: 3s..8s, for: 500ms..4s, share: 1%..20% }
    restart: { every: 100ms..2s, target: random, wipe: { pick: [false, true, data, half] } }
    pause: { every: 3s..8s, for: 300ms..3s, target: { pick: [random, leader] } }
    slow-disk: { every: 1ms..500ms, for: 500ms..3s, target: random, factor: 2..50 }
limits: { settle: 20s, settle-quiet: 2s }
check: [no-stale-read-after-repair, acknowledged-writes-survive, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists, no-under-replicated-partitions, raft-acknowledged-entries-survive, raft-followers-catch-up]
expect: { vacuous: [raft-leader-completeness, no-stale-read-after-repair] }
