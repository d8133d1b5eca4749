# yaml-language-server: $schema=../schema.json
# Wall clocks are offset, jump back and drift, while processes crash and restart quickly and all clients write
# through one node. Are its writes after a restart newer than those before? For `rejoin fuzz`, with versions
# that advance past the newest one seen.
format: 1
name: clocks
cluster: { nodes: 3, clients: 4, partitions: 4, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: { pick: [2, 50] }, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
store: { snapshot-log: { pick: [1KiB, 4MiB] } }
coordinator: { timeout: 300ms }
versions: hlc
gate: fence
sync: { merkle: { period: 500ms } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 2s, timeout: 1500ms, avoid-silent: 500ms }
timeline:
  - { label: load, write: { keys: key-1..key-6, via: node-1, clients: 4 } }
  - { label: change, at: 1s, workload: { keys: key-1..key-6, for: 12s, clients: 4, via: node-1, mix: { read: 30%, write: 60%, delete: 10% }, think: 5ms..60ms }, background: true }
  - { label: after, at: 18s, read: { keys: key-1..key-6, clients: 4 } }
nemesis:
  from: 1s
  until: 13s
  mode: outages
  faults:
    off: { fault: clock-offset, every: 500ms..2s, for: 300ms..2s, target: { pick: [node-1, random] } }
    jump: { fault: clock-step, every: 1s..4s, target: { pick: [node-1, random] } }
    drift: { fault: clock-drift, every: 500ms..2s, for: 500ms..3s, target: random }
    kill: { fault: crash, every: 500ms..3s, for: 50ms..800ms, target: { pick: [node-1, random, nodes] }, of: process }
    away: { fault: isolate, every: 500ms..3s, for: 200ms..1s, target: random }
    loss: { every: 1s..4s, for: 500ms..2s, share: 1%..20% }
limits: { settle: 20s, settle-quiet: 1s }
check: [acknowledged-writes-survive, merge-never-regresses, durable-copies, replicas-converge, no-stale-read, read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair] }
