# yaml-language-server: $schema=../schema.json
# ClusterKit's behaviour in its own setup: node-1 starts the cluster and the others join through it. There are
# 16 partitions with three copies, health checks are on, and data is copied in the partition-change hook. To
# fail a node, its process is killed 0.4 s after a check.
format: 1
seed: 1
profile: clusterkit
cluster: { nodes: 3, founders: 1, partitions: 16, replication: 3 }
membership: { detector: heartbeat } # off by default
network: { latency: { exponential: 1ms, floor: 0.2ms } }
versions: none
sync: hook-copy
client: { write: one, read: one }
timeline:
  - { label: start, restart: [node-2, node-3] }
  - { label: formed, when: { rebalanced: any } }
  - { label: T0, at: 10s, write: { keys: key-1..key-100 } }
  - { label: T1, at: 30.4s, crash: { target: node-3, of: process } }
  - { label: T2, when: { removed: node-3 } }
  - { label: T3, write: { keys: key-101..key-150 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, after: 4s, read: { key: key-125, via: node-3, direct: true } }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive]
