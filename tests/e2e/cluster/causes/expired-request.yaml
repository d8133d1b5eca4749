format: 1
seed: 27
cluster: { nodes: 4, clients: 2, replication: 3, partitions: 1 }
client: { timeout: 5s, write: quorum, read: quorum }
sync: merkle
versions: timestamp
timeline:
  - { label: load, at: 2s, workload: { keys: key-1..key-12, for: 28s, clients: 2, think: 200ms..600ms } }
  - { label: f0, at: 12s, clock-offset: { target: node-2, by: 5s }, for: 13s }
  - { label: f1, at: 18s, clog: { from: node-4 }, for: 16s }
  - { label: f2, at: 19s, bandwidth: { rate: 1KiB, to: node-2 }, for: 16s }
limits: { settle-quiet: 10s }
expect: { metrics: { write-latency-p99-ns: { at-most: 100ms } } }
