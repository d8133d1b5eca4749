# Votes arrive only after the next election has begun.
format: 1
cluster: { nodes: 3, partitions: 1 }
replicate: raft
network: { latency: 200ms }
timeline:
  - { label: update, at: 5s, write: key-1 }
check: [operations-succeed]
