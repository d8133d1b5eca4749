# yaml-language-server: $schema=../schema.json
# A nemesis against rebalancing. A member fails permanently, and the leader crashes between its removal and
# the new map, then returns before it is removed itself. With five nodes and three copies, each partition must
# end with three members as owners.
format: 1
name: nemesis-rebalances
cluster: { nodes: 5, clients: 1, partitions: 16, replication: 3, rebalance-delay: 200ms }
membership: { interval: 500ms, timeout: 250ms, failures: 4, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 50ms, election: 150ms..300ms }
disk: { sync: 1ms..20ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
timeline:
  - { label: gone, at: { pick: 2s..4s }, crash: node-5 }
  - { label: removed, when: { removed: node-5 } }
  - { label: topple, after: { pick: 0ms..400ms }, crash: leader, for: { pick: 100ms..600ms } }
  - { label: after, after: 5s, write: { keys: key-1..key-20 } }
nemesis:
  swarm: false
  from: 1s
  until: 10s
  faults:
    lag: { fault: slow-link, every: 500ms..2s, for: 200ms..1s, extra: 1ms..50ms, from: all }
limits: { settle: 30s, settle-quiet: 2s, core: none }
check: [no-under-replicated-partitions, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-followers-catch-up]
