# yaml-language-server: $schema=../schema.json
# Node-2 is removed, rejoins, and restarts before its log has been compacted. It replays both partition maps,
# and their hooks request repairs before the rejoin requests the same ones. Each partition should be repaired
# only once.
format: 1
seed: 944
cluster: { nodes: 3, partitions: 16, replication: 3 }
membership: { interval: 1s }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum }
timeline:
  - { label: load, write: { keys: key-1..key-10 } }
  - { label: away, at: 2s, crash: node-2, for: 10s }
  - { label: cut, at: 20s, loss: 100%, for: 5s }
  - { label: again, restart: node-2 }
check: [owner-change-synced, one-map-an-epoch, acknowledged-writes-survive]
