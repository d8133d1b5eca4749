# yaml-language-server: $schema=../schema.json
# A bounded nemesis adds members, lets them leave and removes them, while nodes crash and clients work.
# Partitions move in stages, so quorum reads stay fresh.
format: 1
name: nemesis-members
cluster: { nodes: 6, initial-members: 4, clients: 3, partitions: 8, rebalance: staged }
membership: { interval: 1s, timeout: 500ms, join-timeout: 1s, join-backoff: 250ms, join-backoff-max: 2s }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [10, 8192] }, trailing-entries: 2 }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 500ms, backoff: 100ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 2s }
timeline:
  - { label: load, write: { keys: key-1..key-24, clients: 3 } }
  - { label: work, at: 1s, workload: { keys: key-1..key-24, for: 45s, clients: 3, mix: { read: 50%, write: 50% }, think: 100ms..500ms } }
nemesis:
  preset: members
  swarm: false
  from: 2s
  until: 45s
  faults: { crash: true }
limits: { settle: 60s }
check: [acknowledged-writes-survive, membership-agrees, no-false-eviction, no-stale-read, no-under-replicated-partitions, one-map-an-epoch, raft-election-safety, raft-leader-exists, raft-state-machine-safety, rebalance-finishes]
expect: { vacuous: [rebalance-finishes] }
