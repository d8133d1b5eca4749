# yaml-language-server: $schema=../schema.json
# Clients keep writing while a follower is down for much longer than the log reaches back.
format: 1
name: nemesis-groups-long-outage
cluster: { nodes: 3, partitions: 1 }
replicate: raft
membership: { remove-after: never }
raft: { snapshot-entries: 20, trailing-entries: 2 }
timeline:
  - { at: 1s, crash: node-3, for: 30s }
  - { workload: { keys: key-1..key-5, for: 30s, think: 100ms } }
check: [storage-is-bounded, majority-serves]
