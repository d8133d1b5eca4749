# yaml-language-server: $schema=../schema.json
# Shared settings: three nodes that sync on rejoin, and ten keys. Each file adds a fault.
format: 1
cluster: { nodes: 3, partitions: 64, replication: 3 }
versions: timestamp
sync: rejoin-sync
client: { write: quorum, read: one }
timeline:
  - { label: before, write: { keys: key-1..key-10 } }
check: [acknowledged-writes-survive, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-state-machine-safety]
