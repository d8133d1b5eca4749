# yaml-language-server: $schema=../schema.json
# A slow comparison is under way when node-3 stops hearing the others, so it misses the next deletes.
format: 1
name: nemesis-sync-collections
cluster: { nodes: 3, partitions: 1, clients: 2 }
versions: hlc
sync: { merkle: { period: 100ms } }
tombstones: { rule: after-repair, repair-delay: 16s }
membership: { remove-after: never }
network: { latency-by-purpose: { repair: 200ms } }
client: { write: quorum, read: quorum }
timeline:
  - { write: key-1..key-4 }
  - { at: { pick: 2s..4s }, cut: { from: [node-1, node-2], to: node-3 }, for: 30s }
  - { delete: { keys: key-1..key-4, via: node-1 } }
  - { at: 75s, read: key-1..key-4 }
limits: { spot-reads: true }
check: [collections-justified, no-resurrection]
