format: 1
seed: 2
cluster: { nodes: 3, clients: 2, replication: 3, partitions: 4 }
client: { timeout: 2s, write: quorum, read: quorum }
sync: read-repair
versions: dvv
timeline:
  - { label: load, at: 2s, workload: { keys: key-1..key-12, for: 28s, clients: 2, think: 200ms..600ms } }
  - { label: f2, at: 15s, loss: 15%, for: 4s }
  - { label: f0, at: 17s, slow-cpu: { target: node-1, service: 100ms }, for: 6s }
  - { label: f1, at: 17s, disk-full: { target: node-3 }, for: 7s }
limits: { settle-quiet: 10s }
check: [replicas-converge, read-your-writes]
