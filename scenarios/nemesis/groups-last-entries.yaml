# yaml-language-server: $schema=../schema.json
# Datagrams are lost during the last writes and afterwards. No further write will reveal to a follower
# that it lacks the last entries, so its group must not go idle without it.
format: 1
name: nemesis-groups-last-entries
cluster: { nodes: 3, clients: 4, partitions: 16 }
membership: { remove-after: never }
replicate: raft
client: { try-timeout: 200ms }
timeline:
  - { label: rain, at: 1s, loss: { share: { pick: [10%, 25%, 40%] }, from: nodes, to: nodes }, for: { pick: 300ms..1500ms } }
  - { label: load, write: { keys: key-1..key-24, clients: 4 } }
check: [replicas-converge, acknowledged-writes-survive]
