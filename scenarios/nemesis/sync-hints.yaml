# yaml-language-server: $schema=../schema.json
# A bounded nemesis against sloppy quorums. One node at a time is cut off from the others but not from
# clients, and accepts writes for the unreachable owners while it crashes repeatedly on a slow disk. It must
# still have every acknowledged write when it can hand them over.
format: 1
name: nemesis-sync-hints
cluster: { nodes: 5, clients: 6, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 1s }
disk: { sync: 50ms..200ms }
versions: timestamp
sync: [digest-list: { period: 2s }, hinted-handoff: { retry: 1s }]
fetch: { timeout: 1s, backoff: 250ms }
coordinator: { timeout: 100ms, sloppy: true }
client: { write: one, read: one, try-timeout: 500ms, timeout: 3s, avoid-silent: 500ms }
timeline:
  - { label: load, workload: { keys: key-1..key-400, for: 16s, clients: 6, mix: { read: 0%, write: 100% }, rate: 30/s }, background: true }
  - { label: after, at: 24s, read: { keys: key-1..key-400, clients: 6 } }
nemesis:
  swarm: false
  from: 2s
  until: 16s
  epoch: 4s..5s
  rest: 200ms..500ms
  faults:
    cycle: { fault: crash-loop, every: 100ms..500ms, for: 1s..3s, target: random, down: 50ms..150ms, up: 400ms..1s }
    apart: { fault: partition, every: 100ms..500ms, for: 1s..3s, groups: [[random], [others]] }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses, replicas-converge]
