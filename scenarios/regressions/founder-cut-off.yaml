# yaml-language-server: $schema=../schema.json
# Node-3 is isolated from the start, while the others elect a leader and acknowledge writes. The bug: node-3
# assumed that a first start needs no repair, and answered NOT FOUND.
format: 1
cluster: { nodes: 3, clients: 1, partitions: 8, replication: 3 }
membership: { failures: 1000 } # outages never remove a node
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, avoid-silent: 1s }
timeline:
  - { label: cut, at: 0s, isolate: node-3, for: 3s }
  - { label: load, at: 1s, write: { keys: key-1..key-20 } }
  - { label: look, at: 6s, read: { keys: key-1..key-20, via: node-3, direct: true }, expect: value }
check: [acknowledged-writes-survive, no-stale-read-after-repair, replicas-converge]
