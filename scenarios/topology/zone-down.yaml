# yaml-language-server: $schema=../schema.json
# One of three zones goes down for five minutes. With zone-aware placement, every key keeps a
# quorum. With --set cluster.placement=rendezvous, some keys have all their replicas in that zone.
format: 1
name: topology-zone-down
cluster: { nodes: 12, clients: 8, partitions: 64, replication: 3, placement: zone-aware }
topology:
  sites: { a: node-1..node-4, b: node-5..node-8, c: node-9..node-12 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
membership: { detector: swim, remove-after: 1m }
raft: { heartbeat: 500ms, election: 1500ms..3s }
versions: timestamp
sync: merkle
client: { write: quorum, read: quorum }
timeline:
  - { label: load, at: 10s, write: { keys: key-1..key-200, clients: 8, level: all } }
  - { label: down, at: 30s, site-down: c, for: 5m }
  - { label: soon, after: 10s, read: { keys: key-1..key-200, clients: 8 }, expect: value }
  - { label: moved, after: 2m, read: { keys: key-1..key-200, clients: 8 }, expect: value }
check: [no-stale-read, acknowledged-writes-survive, rebalance-keeps-copies, no-false-eviction, health-views-agree, departed-stay-departed]
