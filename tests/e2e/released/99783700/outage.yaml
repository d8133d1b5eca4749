format: 1
cluster: { nodes: 3, partitions: 2 }
versions: timestamp
timeline:
  - { label: down, at: 1s, crash: follower, for: 3s }
  - { label: load, write: key-1..key-10 }
