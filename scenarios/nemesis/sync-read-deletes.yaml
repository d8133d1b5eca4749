# yaml-language-server: $schema=../schema.json
# Nodes are cut off from each other but not from clients, so some deletes reach only one node. Once a quorum
# read has shown a client such a delete, blocking read repair must keep the value from coming back.
format: 1
name: nemesis-sync-read-deletes
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 1s }
network: { latency-by-purpose: { foreground: { exponential: 5ms } } }
versions: timestamp
sync: read-repair+rejoin-sync
coordinator: { timeout: 400ms }
client: { write: quorum, read: quorum, try-timeout: 1s, timeout: 500ms, avoid-silent: 500ms }
timeline:
  - { label: before, write: { keys: key-1..key-4, clients: 4 } }
  - { label: load, at: 2s, workload: { keys: key-1..key-4, for: 16s, clients: 4, mix: { read: 70%, write: 15%, delete: 15% }, think: 5ms..50ms }, background: true }
  - { label: after, at: 24s, read: { keys: key-1..key-4, clients: 4 } }
nemesis:
  swarm: false
  from: 2s
  until: 18s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    apart: { fault: partition, every: 100ms..500ms, for: 200ms..600ms, groups: [[random], [others]] }
    kill: { fault: crash, every: 1s..3s, for: 500ms..2s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses, monotonic-reads]
