# yaml-language-server: $schema=../schema.json
# Primaries restart often, and links between the replicas fail in one direction. So a new primary's
# watermark stays behind, and a follower can report its position without receiving any entries.
format: 1
name: nemesis-primary-joins
cluster: { nodes: 7, clients: 2, partitions: 4, replication: 4, capacity: { node-5..node-7: 0 } }
membership: { interval: 200ms, timeout: 100ms, failures: 2, remove-after: never }
raft: { heartbeat: 100ms, election: 300ms..600ms }
replicate: { primary: { lag: 1s } }
client: { try-timeout: 250ms, timeout: 1s, avoid-silent: 500ms }
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-1000, for: 11s, clients: 2, mix: { write: 100% }, think: 100ms..500ms } }
nemesis:
  swarm: false
  mode: outages
  from: 2s
  until: 12s
  faults:
    deaf: { fault: cut, every: 200ms..1s, for: 2s..5s, from: [node-2, node-3, node-4], to: node-1 }
    cut: { every: 200ms..1s, for: 500ms..2s, from: { pick: [node-2, node-3, node-4] }, to: { pick: [node-2, node-3, node-4] } }
    restart: { every: 200ms..600ms, target: { pick: [node-2, node-3, node-4] }, wipe: false }
limits: { settle: 60s }
check: [acknowledged-writes-survive, replicas-converge]
