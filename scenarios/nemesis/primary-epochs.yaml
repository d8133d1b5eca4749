# yaml-language-server: $schema=../schema.json
# Two replicas take turns as the primary while they cannot reach each other, so that their logs
# diverge in several epochs. Three more nodes keep the controller running. Both stay in sync,
# so the writes in which they differ are never acknowledged.
format: 1
name: nemesis-primary-epochs
cluster: { nodes: 5, clients: 2, partitions: 1, replication: 2, capacity: { node-3..node-5: 0 } }
membership: { interval: 200ms, timeout: 100ms, failures: 2, remove-after: never }
raft: { heartbeat: 100ms, election: 300ms..600ms }
replicate: { primary: { lag: 1m } }
client: { try-timeout: 100ms, timeout: 300ms, avoid-silent: 100ms }
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-1000, for: 9s, clients: 2, mix: { write: 100% }, think: 100ms..600ms } }
nemesis:
  swarm: false
  mode: outages
  from: 2s
  until: 10s
  faults:
    cut: { every: 200ms..1s, for: 2s..6s, from: node-1, to: node-2 }
    back: { fault: cut, every: 200ms..1s, for: 2s..6s, from: node-2, to: node-1 }
    restart: { every: 200ms..1s, target: primary(key-1), wipe: false }
limits: { settle: 60s }
check: [replicas-converge]
