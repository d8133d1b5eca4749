# yaml-language-server: $schema=../schema.json
# Keys are deleted, and some rewritten, while nodes crash, are cut off and return with their old data. Does a
# deleted key come back? For `rejoin fuzz`, with each mechanism and tombstone rule.
format: 1
name: deletes
cluster: { nodes: 3, clients: 3, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
versions: timestamp
sync: { merkle: { period: 2s } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 3s, avoid-silent: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-40, clients: 3 } }
  - { label: forget, at: 4s, delete: { keys: key-1..key-30, clients: 3, every: 1500ms }, background: true }
  - { label: anew, at: 9s, write: { keys: key-1..key-8, clients: 1, every: 1200ms }, background: true }
  - { label: ask, at: 6s, read: { keys: key-1..key-40, clients: 2, every: 700ms }, background: true }
  - { label: change, at: 4s, overwrite: { keys: [key-31..key-40, key-31..key-40], clients: 1, every: 700ms }, background: true }
  - { label: look-1, at: 34s, read: { keys: key-1..key-40, via: node-1, clients: 3 } }
  - { label: look-2, read: { keys: key-1..key-40, via: node-2, clients: 3 } }
  - { label: look-3, read: { keys: key-1..key-40, via: node-3, clients: 3 } }
  - { label: show-1, read: { keys: key-31..key-40, via: node-1, direct: true, clients: 3 } }
  - { label: show-2, read: { keys: key-31..key-40, via: node-2, direct: true, clients: 3 } }
  - { label: show-3, read: { keys: key-31..key-40, via: node-3, direct: true, clients: 3 } }
nemesis:
  from: 3s
  until: 22s
  mode: bounded
  epoch: 4s..6s
  rest: 3s..4s
  repair: 5s
  faults:
    crash: { every: 2s..6s, for: 1s..5s, target: { pick: [random, leader] } }
    isolate: { every: 2s..6s, for: 1s..5s, target: { pick: [random, leader] } }
    partition: { every: 3s..8s, for: 1s..5s, groups: { pick: [[[minority], [others]], [[leader], [others]]] } }
    loss: { every: 2s..6s, for: 500ms..4s, share: 1%..15% }
    duplicate: { every: 3s..8s, for: 500ms..4s, share: 1%..20% }
    restart: { every: 5s..12s, target: random, wipe: { pick: [false, true, data, half] } }
    pause: { every: 3s..8s, for: 300ms..3s, target: { pick: [random, leader] } }
limits: { settle: 20s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection]
expect: { vacuous: [no-stale-read-after-repair] }
