# A new leader is there at once, but the client tries nodes that have halted.
format: 1
seed: 36
cluster: { nodes: 6, partitions: 4, clients: 2 }
replicate: raft
client: { timeout: 3s }
check: [{ operations-succeed: { availability: 98% } }, failover-is-timely, raft-leader-exists]
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-6, for: 35s, clients: 2, think: 300ms..700ms, mix: { read: 50%, write: 40%, delete: 10% } } }
  - { label: f0, at: 5s, force-new-cluster: node-2 }
