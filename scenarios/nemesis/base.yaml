# yaml-language-server: $schema=../schema.json
# Shared settings: three nodes that sync on rejoin and detect failures within seconds, and clients that write
# and read before, during and after the nemesis.
format: 1
cluster: { nodes: 3, clients: 4, partitions: 16, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 2s, join-backoff: 250ms, join-backoff-max: 2s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 4s, avoid-silent: 2s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
  - { label: overwrite, at: 4s, overwrite: { keys: [key-1..key-40, key-1..key-40, key-1..key-40], clients: 4, every: 800ms }, background: true }
  - { label: during, at: 16s, write: { keys: key-41..key-160, clients: 4, every: 1s }, background: true }
  - { label: ask, at: 30s, read: { keys: key-1..key-40, clients: 4, every: 500ms }, background: true }
  - { label: change, at: 40s, set: { mode: fast } }
  - { label: after, at: 62s, write: { keys: key-161..key-180, clients: 4 } }
  - { label: read-1, at: 68s, read: { keys: [key-1..key-40, key-141..key-180], via: node-1, direct: true, clients: 4 } }
  - { label: read-2, read: { keys: [key-1..key-40, key-141..key-180], via: node-2, direct: true, clients: 4 } }
  - { label: read-3, read: { keys: [key-1..key-40, key-141..key-180], via: node-3, direct: true, clients: 4 } }
  - { label: read-all, read: { keys: key-1..key-180, clients: 4 } }
nemesis: { preset: all, from: 3s, until: 58s }
limits: { settle: 60s, settle-quiet: 4s }
check: [applied-exactly-once, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists, no-under-replicated-partitions, raft-acknowledged-entries-survive, raft-followers-catch-up]
# Only some seeds depose a leader or make a client retry.
expect: { vacuous: [applied-exactly-once, raft-leader-completeness] }
