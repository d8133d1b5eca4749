# yaml-language-server: $schema=../schema.json
# All clients read and write a few keys through any node, with slow read repair, while nodes are cut off,
# crash and return. Does a read ever go back in time, or miss an acknowledged write? For `rejoin fuzz`, with
# read repair.
format: 1
name: contention
cluster: { nodes: 3, clients: { pick: [3, 5] }, partitions: 2, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: { pick: [2, 50] }, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
network: { latency-by-purpose: { foreground: { pick: [500us..2ms, 1ms..10ms] }, repair: { pick: [1ms..5ms, 50ms..200ms] } } }
disk: { sync: { pick: [1ms..3ms, 5ms..50ms] } }
coordinator: { timeout: 400ms }
versions: timestamp
gate: fence
sync: [rejoin-sync: { source: quorum }, read-repair]
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 800ms, timeout: 1500ms, avoid-silent: 500ms }
timeline:
  - { label: load, write: { keys: key-1..key-3, clients: 3 } }
  - { label: fight, at: 1s, workload: { keys: key-1..key-3, for: 9s, clients: 3, mix: { read: 60%, write: 37%, delete: 3% }, think: 1ms..40ms }, background: true }
  - { label: after, at: 14s, read: { keys: [key-1..key-3, key-1..key-3], clients: 3 } }
nemesis:
  from: 1s
  until: 10s
  mode: outages
  faults:
    apart: { fault: partition, every: 200ms..2s, for: 200ms..1s, groups: [[random], [others]] }
    unheard: { fault: cut, every: 200ms..2s, for: 200ms..1500ms, from: random, to: { pick: [random, nodes] } }
    crash: { every: 500ms..3s, for: 200ms..2s, target: { pick: [random, nodes] } }
    pause: { every: 500ms..3s, for: 200ms..1s, target: random }
    loss: { every: 500ms..3s, for: 500ms..2s, share: 1%..25% }
    reorder: { every: 500ms..3s, for: 500ms..2s, share: 5%..50%, by: 1ms..10ms }
    duplicate: { every: 500ms..3s, for: 500ms..2s, share: 5%..40% }
limits: { settle: 20s, settle-quiet: 1s }
check: [no-stale-read, read-your-writes, monotonic-reads, acknowledged-writes-survive, merge-never-regresses]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair] }
