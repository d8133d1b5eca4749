# yaml-language-server: $schema=../schema.json
# Node-2 is down when the owners are told to purge a tombstone, so it must be told again. The bug: node-2 sent
# the tombstone back in every comparison, and the others purged it again, forever.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3 }
versions: timestamp
tombstones: { rule: all-ack, ack-delay: 2s }
sync: { merkle: { period: 1s } }
client: { write: quorum, read: quorum }
timeline:
  - { label: write, write: { key: key-1 } }
  - { label: delete, at: 3s, delete: { key: key-1 } }
  - { label: down, at: 4500ms, crash: node-2, for: 3s }
  - { label: later, at: 120s, read: { key: key-1 }, expect: not-found }
check: [no-resurrection, repair-is-bounded]
