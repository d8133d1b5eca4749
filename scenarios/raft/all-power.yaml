# yaml-language-server: $schema=../schema.json
# All machines lose power while a client writes, as in real/etcd/all-power.yaml. Every acknowledged write
# survives. The settings are those of etcd: one group, its timeouts, and no automatic removal of members.
format: 1
name: raft-all-power
cluster: { nodes: 3, clients: 2, partitions: 1 }
membership: { remove-after: never }
raft: { heartbeat: 100ms, election: 1s..2s }
replicate: raft
client: { try-timeout: 50ms, timeout: 50ms }
timeline:
  - { label: load, at: 3s, write: { keys: key-1..key-100, via: node-1, every: 5ms }, background: true }
  - { label: fault, at: { pick: 3200ms..3450ms }, crash: nodes, for: 5s }
  - { label: look, at: 19s, read: { keys: key-1..key-100, via: node-1 } }
check: [linearizable, last-reads-answered]
