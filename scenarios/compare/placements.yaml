# yaml-language-server: $schema=../schema.json
# A thirteenth node joins twelve in three zones. How even is the load afterwards, and how many
# replicas move?

# rejoin compare scenarios/compare/placements.yaml --vary cluster.placement=rendezvous,ring,jump,zone-aware
format: 1
name: placements
cluster: { nodes: 13, founders: 12, clients: 4, partitions: 256, replication: 3, placement: zone-aware, rebalance: staged }
topology:
  sites: { a: [node-1..node-4, node-13], b: node-5..node-8, c: node-9..node-12 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-500, clients: 4 } }
  - { label: join, restart: node-13 }
  - { label: read, when: { rebalanced: any }, read: { keys: key-1..key-500, clients: 4 } }
check: [no-stale-read, rebalance-keeps-copies]
