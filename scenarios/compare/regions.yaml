# yaml-language-server: $schema=../schema.json
# Two regions each hold two copies, and lose their link for five minutes while clients write in both.
# Which strategy keeps serving them, and sends the least between the regions to repair the damage?

# rejoin compare scenarios/compare/regions.yaml
format: 1
cluster: { nodes: 4, clients: 4, partitions: 8, replication: 4 }
topology:
  sites:
    east: { kind: region, nodes: node-1..node-2, clients: client-1..client-2 }
    west: { kind: region, nodes: node-3..node-4, clients: client-3..client-4 }
  links: [{ between: [east, west], latency: 35ms, name: backbone }]
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: hinted-handoff
client: { write: local-quorum, read: local-quorum }
preload: { keys: key-1..key-20000, value-size: 4kB }
timeline:
  - { label: load, at: 30s, background: true, workload: { for: 12m, rate: 1/s, arrivals: even, clients: 4, mix: { write: 100% } } }
  - { label: outage, at: 2m, link-down: backbone, for: 5m }
check: [acknowledged-writes-survive, replicas-converge]
candidates:
  hints: hinted-handoff
  merkle: { sync: merkle, sync.merkle.period: 1m }
  digest-list: { sync: digest-list, sync.digest-list.period: 1m }
  raft: cockroach
goal: { minimize: repair-cross-zone-bytes }
