# yaml-language-server: $schema=../schema.json
# Three nodes are each down for a minute in turn, while clients write and delete.
# Which strategy repairs them with the least traffic, and brings no deleted key back?

# rejoin compare scenarios/compare/rolling-restart.yaml
format: 1
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: merkle
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-5000, value-size: 4kB }
timeline:
  - label: load
    at: 10s
    background: true
    workload: { for: 8m, rate: 10/s, clients: 4, mix: { read: 70%, write: 20%, delete: 10% } }
  - { label: first, at: 1m, crash: node-1, for: 1m }
  - { label: second, at: 3m, crash: node-2, for: 1m }
  - { label: third, at: 5m, crash: node-3, for: 1m }
check: [acknowledged-writes-survive, replicas-converge]
candidates:
  full-copy: rejoin-sync
  hints: hinted-handoff
  merkle: merkle
  merkle-short-grace: { sync: merkle, tombstones: { rule: grace, grace: 20s } }
goal: { minimize: repair-bytes }
