# yaml-language-server: $schema=../schema.json
# A single replica acknowledges one write. Does it survive a crash at any point?
#   rejoin enumerate one-write --from write --faults 2
format: 1
name: one-write
cluster: { nodes: 2, partitions: 1, replication: 2 }
raft: { heartbeat: 100ms, election: 300ms..600ms }
disk: { sync: 10ms..20ms }
versions: dvv
sync: { rejoin-sync: { source: all } }
client: { write: one, read: one }
timeline:
  - { label: write, at: 1s, write: { keys: key-1, via: node-1 } }
  - { label: copied, after: 50ms, wait: true }
check: [acknowledged-writes-survive]
