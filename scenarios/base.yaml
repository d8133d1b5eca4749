# yaml-language-server: $schema=schema.json
# T0 to T5: node-3 dies, is removed, misses 50 writes, returns and is read. The files in seed/ each choose a
# sync strategy for this timeline.
format: 1
seed: 1
cluster: { nodes: 3, partitions: 64, replication: 3, placement: rendezvous }
membership: { detector: heartbeat, interval: 5s, timeout: 2s, failures: 3 }
raft: { heartbeat: 50ms, election: 150ms..300ms }
network: { latency: { exponential: 1ms, floor: 0.2ms }, loss: 0 }
versions: none
sync: none
client: { write: one, read: one }
timeline:
  - { label: T0, write: { keys: key-1..key-100 } }
  - { label: T1, at: 30s, crash: node-3 }
  - { label: T2, when: { removed: node-3 } }
  - { label: T3, write: { keys: key-101..key-150 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, when: { quiet: 5s }, read: { key: key-125, via: node-3, direct: true } }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive]
