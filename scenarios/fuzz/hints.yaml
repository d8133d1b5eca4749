# yaml-language-server: $schema=../schema.json
# Hints are the only repair. Links fail in one direction and connections lose their data, but no node crashes.
# Does every owner eventually get every write? For `rejoin fuzz`: each seed draws different cuts.
format: 1
name: hints
cluster: { nodes: { pick: [3, 5] }, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 1000, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
network: { stream: { rto-min: 100ms, rto-max: 1s, reset-after: { pick: [600ms, 2s] } } }
disk: { sync: { pick: [1ms..3ms, 5ms..60ms] } }
coordinator: { timeout: { pick: [100ms, 300ms] } }
versions: timestamp
sync: { hinted-handoff: { retry: 500ms } }
client: { write: quorum, read: quorum, try-timeout: 400ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: load, write: { keys: key-1..key-20, clients: 4 } }
  - { label: change, at: 1s, workload: { keys: key-1..key-20, for: 10s, clients: 4, mix: { read: 25%, write: 65%, delete: 10% }, think: 10ms..100ms }, background: true }
  - { label: after, at: 20s, read: { keys: key-1..key-20, clients: 4 } }
nemesis:
  from: 1s
  until: 11s
  mode: outages
  faults:
    unheard: { fault: cut, every: 200ms..2s, for: 300ms..3s, from: { pick: [random, leader] }, to: { pick: [random, nodes] } }
    deaf: { fault: isolate, every: 500ms..3s, for: 300ms..3s, target: random, direction: { pick: [in, out, both] } }
    apart: { fault: random-partition, every: 500ms..3s, for: 300ms..2s, share: 20%..60%, symmetric: { pick: [true, false] } }
    flap: { every: 1s..3s, for: 500ms..3s, from: random, one-way: { pick: [true, false] } }
    loss: { every: 500ms..3s, for: 500ms..3s, share: 1%..60% }
    duplicate: { every: 500ms..3s, for: 500ms..3s, share: 1%..40% }
    reorder: { every: 500ms..3s, for: 500ms..3s, share: 1%..50%, by: 1ms..10ms }
limits: { settle: 20s, settle-quiet: 2s }
check: [replicas-converge, durable-copies, acknowledged-writes-survive, merge-never-regresses, no-stale-read, no-resurrection, read-your-writes]
expect: { vacuous: [merge-never-regresses] }
