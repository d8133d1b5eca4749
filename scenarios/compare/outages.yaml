# yaml-language-server: $schema=../schema.json
# Six nodes in three zones, and one is away while clients write. Which strategy repairs it at the least cost?

# rejoin compare scenarios/compare/outages.yaml
format: 1
extends: base.yaml
cluster: { nodes: 6, partitions: 12, placement: zone-aware }
topology:
  sites: { a: node-1..node-2, b: node-3..node-4, c: node-5..node-6 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
membership: { remove-after: never }
raft: { heartbeat: 500ms, election: 2s..4s }
timeline:
  - { label: load, write: { keys: key-1..key-1000, clients: 4 } }
  - { label: traffic, at: 10s, workload: { keys: key-1..key-1000, for: 5m, clients: 4, rate: 1/s }, background: true }
  - { label: down, at: 20s, crash: node-3 }
  - { label: back, after: 1m, restart: node-3 }
check: [acknowledged-writes-survive, replicas-converge]
limits: { settle: 5m, settle-quiet: 130s }
candidates:
  full-copy: rejoin-sync
  hints: { sync: hinted-handoff, sync.hinted-handoff.window: 2m }
  merkle-10s: { sync: merkle, sync.merkle.period: 10s }
  merkle-1m: { sync: merkle, sync.merkle.period: 1m }
conditions:
  timeline.back.after: [15s, 1m, 4m]
goal: { minimize: repair-bytes, require: { converged-after: { at-most: 1m } } }
