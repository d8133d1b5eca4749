# yaml-language-server: $schema=../schema.json
# Node-1 loses its data and receives a write to another key before its repair begins. The bug: that one record
# made node-1 assume that it still had everything it had acknowledged, so it compared only with node-3, which
# had missed the same write.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3 }
membership: { failures: 1000 } # outages never remove a node
network: { latency-by-purpose: { consensus: 40ms } }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum }
timeline:
  - { label: before, at: 2s, write: { keys: key-1..key-2 } }
  - { label: deaf, at: 4s, isolate: node-3, for: 300ms }
  - { label: missed, overwrite: { key: key-1, via: node-2 } }
  - { label: lost, at: 5s, restart: { target: node-1, wipe: data } }
  - { label: other, overwrite: { key: key-2, via: node-2 } }
  - { label: look, at: 10s, read: { key: key-1, via: node-1, direct: true }, expect: value }
check: [no-stale-read, no-stale-read-after-repair]
