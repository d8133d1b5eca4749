# yaml-language-server: $schema=../schema.json
# Key-7 is deleted, and node-1 purges the tombstone while node-2 is down. Node-1 then writes the key for a
# client that has not read it. Its version counter must continue from the purged writes, so that the old
# tombstone on node-2 does not supersede the new write when node-2 returns.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3, clients: 2 }
versions: dvv
tombstones: { rule: all-ack, ack-delay: 200ms }
sync: { merkle: { period: 2s } }
client: { write: quorum, read: quorum }
timeline:
  - { label: before, at: 2s, write: { keys: [key-1, key-7], via: node-1, clients: 2 } }
  - { label: look, at: 3s, read: { keys: [key-1, key-7], clients: 2 } }
  - { label: delete, delete: { keys: [key-1, key-7], clients: 2 } }
  - { label: away, at: 3350ms, crash: node-2, for: 1s }
  - { label: anew, at: 3700ms, write: { key: key-7, via: node-1 } }
  - { label: look-2, at: 20s, read: { key: key-7, via: node-2, direct: true }, expect: value }
check: [acknowledged-writes-survive]
