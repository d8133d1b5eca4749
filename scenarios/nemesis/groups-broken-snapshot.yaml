# yaml-language-server: $schema=../schema.json
# A follower crashes in the middle of a snapshot, and is needed for a majority later.
format: 1
name: nemesis-groups-broken-snapshot
cluster: { nodes: 3, partitions: 1 }
replicate: raft
membership: { remove-after: never }
raft: { snapshot-entries: 20, trailing-entries: 2, snapshot-chunk: 500B }
timeline:
  - { at: 1s, crash: node-3, for: 5s }
  - { workload: { keys: key-1..key-50, operations: 80, mix: { write: 100% }, value-size: 500B } }
  - { at: 5s, crash-at: { target: node-3, boundary: after-receive, message: InstallSnapshot, nth: { pick: 10..20 } }, for: 5s }
  - { at: 12s, crash: follower(key-1), for: 40s }
  - { after: 20s, write: key-1 }
check: [majority-serves, idle-cluster-is-quiet]
