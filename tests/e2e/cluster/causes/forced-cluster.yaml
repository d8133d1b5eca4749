# An operator founds a new cluster on a node without the data.
format: 1
seed: 128
cluster: { nodes: 6, partitions: 2, clients: 2 }
sync: postgres
client: { timeout: 3s }
check: [primary-reads-fresh, linearizable, acknowledged-writes-survive]
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-6, for: 35s, clients: 2, think: 300ms..700ms, mix: { read: 50%, write: 40%, delete: 10% } } }
  - { label: f0, at: 3s, crash: leader }
  - { label: f1, at: 4s, force-new-cluster: node-5 }
