# yaml-language-server: $schema=../../schema.json
# The lowest-numbered reachable node accepts writes and replicates them to the others. Nodes crash, are
# isolated and return. Do all acknowledged writes survive? For `rejoin fuzz`.
format: 1
name: primary-backup
cluster: { nodes: 3, clients: 2, system: { primary-backup: { acks: 1 } } }
timeline:
  - label: load
    workload: { keys: key-1..key-5, for: 12s, clients: 2, think: 10ms..100ms }
nemesis: { from: 1s, until: 10s, preset: [hosts, network] }
check: [linearizable, acknowledged-writes-survive]
