# yaml-language-server: $schema=../schema.json
# Thirty nodes hold 500 million 1 KiB keys, and serve 20,000 operations a second on zipf keys.
# A node is away for an hour. Which strategy needs the least traffic to repair it and to keep watch?

# rejoin compare scenarios/compare/large.yaml
format: 1
cluster: { nodes: 30, clients: 256, partitions: 4096, replication: 3, placement: zone-aware }
topology:
  sites: { a: node-1..node-10, b: node-11..node-20, c: node-21..node-30 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
network: { bandwidth: 1250MB }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: merkle
client: { write: quorum, read: quorum, cached-map: true, map-refresh: 10m }
preload: { keys: key-1..key-500000000, value-size: 1KiB, scale: 512 }
timeline:
  - { label: steady, at: 3m, workload: { for: 11m, rate: 20000/s, clients: 256, mix: { read: 90%, write: 10% }, popularity: { zipf: 0.99 } } }
  - { label: down, crash: node-3 }
  - { label: outage, workload: { for: 1h, rate: 20000/s, clients: 256, mix: { read: 90%, write: 10% }, popularity: { zipf: 0.99 } } }
  - { label: back, restart: node-3 }
  - { label: repair, workload: { for: 11m, rate: 20000/s, clients: 256, mix: { read: 90%, write: 10% }, popularity: { zipf: 0.99 } } }
check: [acknowledged-writes-survive, replicas-converge]
candidates: { full-copy: rejoin-sync, hints: hinted-handoff, merkle: merkle, kafka: kafka }
goal: { minimize: outage-day-bytes, require: { redundant-after: 30m } }
