format: 1
seed: 2
cluster: { nodes: 5, clients: 2, replication: 3, partitions: 2 }
client: { timeout: 2s }
sync: kafka
membership: { detector: none, remove-after: 10m }
timeline:
  - { label: load, at: 2s, workload: { keys: key-1..key-12, for: 28s, clients: 2, think: 200ms..600ms } }
  - { label: bk, at: 3s, backup: node-4 }
  - { label: f1, at: 8s, partition: [[node-5], [node-1, node-2, node-3, node-4]], for: 10s }
  - { label: f2, at: 16s, restore: { target: node-4, backup: bk } }
  - { label: f0, at: 18s, flap: { period: 4s, from: node-2 }, for: 15s }
limits: { settle-quiet: 10s }
check: [no-stale-read, { majority-serves: { within: 5s } }]
