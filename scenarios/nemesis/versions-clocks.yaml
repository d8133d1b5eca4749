# yaml-language-server: $schema=../schema.json
# A bounded nemesis against hybrid logical clocks. Wall clocks are seconds off, jump and drift while nodes are
# cut off. Each client overwrites its own keys through each node in turn, so only the client carries the
# latest timestamp between them. Clients do not retry, because a write that two coordinators version becomes
# two versions.
format: 1
name: nemesis-versions-clocks
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 5, join-timeout: 1s }
versions: hlc
sync: { digest-list: { period: 2s } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 3s, timeout: 2s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-16, clients: 4 } }
  - { label: overwrite, at: 2s, overwrite: { keys: [key-1..key-16, key-1..key-16, key-1..key-16, key-1..key-16], clients: 4, every: 900ms }, background: true }
  - { label: after, at: 26s, read: { keys: key-1..key-16, clients: 4 } }
nemesis:
  swarm: false
  from: 2s
  until: 18s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    off: { fault: clock-offset, every: 500ms..2s, for: 1s..3s, target: random }
    jump: { fault: clock-step, every: 2s..4s, target: random }
    drift: { fault: clock-drift, every: 500ms..2s, for: 1s..3s, target: random }
    away: { fault: isolate, every: 500ms..2s, for: 300ms..1s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses, replicas-converge]
