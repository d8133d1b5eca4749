# yaml-language-server: $schema=../schema.json
# A nemesis against the recovery of Raft's log. All nodes lose power while their syncs are slow, which tears
# the tails of their logs. No fault damages synced data, so no node may report corruption.
format: 1
name: nemesis-raft-power
cluster: { nodes: 3, clients: 3, partitions: 1 }
membership: { remove-after: never }
replicate: raft
disk: { sync: 20ms..30ms }
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-20, for: 8s, clients: 3, think: 1ms, mix: { read: 20%, write: 80% } }, background: true }
  - { label: outage-1, at: { pick: 2s..4s }, crash: nodes, for: 1s }
  - { label: outage-2, at: { pick: 7s..8s }, crash: nodes, for: 1s }
limits: { must-recover: nodes }
check: [acknowledged-writes-survive, linearizable]
