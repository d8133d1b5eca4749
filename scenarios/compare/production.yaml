# yaml-language-server: $schema=../schema.json
# Twelve nodes in three zones hold three copies of a million 1 KiB keys, and serve 100 operations a second.
# A node is away for 5 minutes to 6 hours. Which strategy sends the least on a day with such an outage?

# rejoin compare scenarios/compare/production.yaml
format: 1
cluster: { nodes: 12, clients: 8, partitions: 256, replication: 3, placement: zone-aware }
topology:
  sites: { a: node-1..node-4, b: node-5..node-8, c: node-9..node-12 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: merkle
client: { write: quorum, read: quorum, cached-map: true, map-refresh: 10m }
preload: { keys: key-1..key-1000000, value-size: 1KiB }
timeline:
  - { label: steady, at: 30s, workload: { for: 61m, rate: 100/s, clients: 8, mix: { read: 90%, write: 10% } } }
  - { label: down, crash: node-3 }
  - { label: outage, workload: { for: 6h, rate: 100/s, clients: 8, mix: { read: 90%, write: 10% } } }
  - { label: back, restart: node-3 }
  - { label: repair, workload: { for: 5m, rate: 100/s, clients: 8, mix: { read: 90%, write: 10% } } }
check: [acknowledged-writes-survive, replicas-converge, no-stale-read]
candidates:
  { full-copy: rejoin-sync, hints: hinted-handoff, merkle-10m: merkle, delta-log: { sync: delta-log, sync.delta-log.period: 10m },
    merkle-1h: { sync: merkle, sync.merkle.period: 1h }, kafka: kafka, redis: redis }
conditions: { timeline.outage.workload.for: [5m, 1h, 6h] }
goal: { minimize: total-day-bytes, require: { redundant-after: 5m } }
# core: `rejoin list scenarios` shows this file by default.
