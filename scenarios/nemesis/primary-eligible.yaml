# yaml-language-server: $schema=../schema.json
# Writes are not synced, and need two replicas in sync. Node-1 loses power again and again, while
# its followers are cut off, so that it is often the last replica in sync.
format: 1
name: nemesis-primary-eligible
cluster: { nodes: 5, clients: 2, partitions: 4, replication: 3, capacity: { node-4..node-5: 0 } }
membership: { interval: 200ms, timeout: 100ms, failures: 2, remove-after: never }
raft: { heartbeat: 100ms, election: 300ms..600ms }
replicate: { primary: { min-in-sync: 2, lag: 1s } }
store: { fsync: 30s }
client: { try-timeout: 250ms, timeout: 1s, avoid-silent: 500ms }
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-1000, for: 9s, clients: 2, mix: { write: 100% }, think: 50ms..200ms } }
nemesis:
  swarm: false
  mode: outages
  from: 2s
  until: 10s
  faults:
    second: { fault: isolate, every: 500ms..2s, for: 1s..3s, target: node-2 }
    third: { fault: isolate, every: 500ms..2s, for: 1s..3s, target: node-3 }
    crash: { every: 1s..3s, for: 200ms..1s, target: node-1, of: machine }
limits: { settle: 60s }
check: [acknowledged-writes-survive, replicas-converge]
