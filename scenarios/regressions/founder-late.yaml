# yaml-language-server: $schema=../schema.json
# Node-3 crashes at the start. It restarts before a leader is elected, but after the others have acknowledged
# writes. The bug: node-3 assumed that an initial member needs no repair, and answered NOT FOUND.
format: 1
cluster: { nodes: 3, clients: 2, partitions: 8, replication: 3 }
raft: { election: 800ms..1500ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, try-timeout: 200ms, avoid-silent: 1s }
timeline:
  - { label: late, at: 0s, crash: node-3, for: 300ms }
  - { label: load, at: 50ms, write: { keys: key-1..key-20, clients: 2 } }
  - { label: look, at: 6s, read: { keys: key-1..key-20, via: node-3, direct: true }, expect: value }
check: [last-reads-answered, acknowledged-writes-survive, no-stale-read-after-repair, replicas-converge]
