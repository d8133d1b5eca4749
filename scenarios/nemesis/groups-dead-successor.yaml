# yaml-language-server: $schema=../schema.json
# The preferred leader returns, is offered the leadership, and dies before it can take it.
format: 1
name: nemesis-groups-dead-successor
cluster: { nodes: 3, partitions: 1, prefer-primary: node-3 }
replicate: raft
membership: { remove-after: never }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-5, for: 40s, think: 200ms } }
  - { at: 2s, crash: node-3, for: 2s }
  - { at: 4s, slow-link: { extra: 30ms, from: node-3, to: nodes }, for: 1s, may-miss: true }
  - { at: { pick: 4040ms..4160ms }, crash: node-3, for: 50s }
check: [majority-serves, linearizable]
