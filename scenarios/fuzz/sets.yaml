# yaml-language-server: $schema=../schema.json
# Nodes crash, are cut off and return while clients add and discard set elements. Is every element present
# that was added and not discarded? For `rejoin fuzz`: each seed draws different faults.
format: 1
name: sets
cluster: { nodes: 3, clients: 3, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
versions: hlc
conflict: set
sync: { merkle: { period: 5s } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 3s, avoid-silent: 2s }
timeline:
  - { label: load, add: { keys: key-1..key-10, element: old, clients: 3 } }
  - { label: grow, at: 3s, add: { keys: [key-1..key-10, key-1..key-10, key-1..key-10], clients: 3, every: 900ms }, background: true }
  - { label: ask, at: 5s, read: { keys: [key-1..key-10, key-1..key-10], clients: 2, every: 1s }, background: true }
  - { label: take, at: 12s, discard: { keys: key-1..key-5, element: old, clients: 2, every: 1s }, background: true }
  - { label: read-all, at: 25s, read: { keys: key-1..key-10, clients: 3 } }
  - { label: read-1, read: { keys: key-1..key-10, via: node-1, direct: true, clients: 3 } }
  - { label: read-2, read: { keys: key-1..key-10, via: node-2, direct: true, clients: 3 } }
  - { label: read-3, read: { keys: key-1..key-10, via: node-3, direct: true, clients: 3 } }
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
limits: { settle: 20s, settle-quiet: 2s }
check: [sets-keep-elements, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-leader-exists]
expect: { vacuous: [sets-keep-elements, merge-never-regresses, no-stale-read-after-repair, acknowledged-writes-survive] }
