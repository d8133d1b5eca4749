# yaml-language-server: $schema=../schema.json
# With version vectors, a write is created on a replica and then replicated from there. Without tombstones a
# delete leaves nothing stored, but it must still be replicated.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3 }
versions: dvv
tombstones: { rule: none }
client: { write: all, read: all }
timeline:
  - { label: write, at: 2s, write: { keys: key-1..key-3 } }
  - { label: delete, delete: { keys: key-1..key-3 } }
  - { label: look, read: { keys: key-1..key-3 }, expect: not-found }
check: [no-resurrection, acknowledged-writes-survive]
