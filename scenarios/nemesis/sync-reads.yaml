# yaml-language-server: $schema=../schema.json
# A bounded nemesis against blocking read repair. Nodes are cut off from each other but not from clients, so
# some writes reach only one node. Clients write and read a few keys through each node in turn, and repairs
# are slow. A client that has read such a write must not read older data at the next node. Clients do not
# retry, because a retry would spread the write.
format: 1
name: nemesis-sync-reads
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 1s }
network: { latency-by-purpose: { foreground: { exponential: 5ms }, repair: 100ms..200ms } }
versions: timestamp
sync: read-repair
coordinator: { timeout: 400ms }
client: { write: quorum, read: quorum, try-timeout: 1s, timeout: 500ms, avoid-silent: 500ms }
timeline:
  - { label: before, write: { keys: key-1..key-8, clients: 4 } }
  - { label: load, at: 2s, workload: { keys: key-1..key-8, for: 16s, clients: 4, mix: { read: 80%, write: 20% }, think: 5ms..50ms }, background: true }
  - { label: after, at: 24s, read: { keys: key-1..key-8, clients: 4 } }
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
