# yaml-language-server: $schema=../schema.json
# Node-1 and node-2 hold a delete that their slow disks have not yet written, so a comparison does not send
# it. The bug: that comparison still counted as delivering the tombstone to node-3. Both nodes purged it, and
# node-3 resurrected the key.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3 }
membership: { interval: 5s, timeout: 2s, failures: 20 }
versions: timestamp
tombstones: { rule: after-repair, repair-delay: 100ms }
sync: { merkle: { period: 300ms } }
coordinator: { timeout: 300ms }
client: { write: quorum, read: quorum, try-timeout: 9s, timeout: 10s }
timeline:
  - { label: write, write: { key: key-1 } }
  - { label: slow, at: 4s, slow-disk: { target: [node-1, node-2], factor: 10000 }, for: 2s, may-miss: true }
  - { label: cut, at: 5s, isolate: node-3, for: 100ms }
  - { label: delete, at: 5010ms, delete: { key: key-1, via: node-1 }, background: true }
  - { label: die, at: 6s, crash: node-3 }
  - { label: back, at: 15s, restart: node-3 }
  - { label: read, at: 20s, read: { key: key-1 }, expect: not-found }
check: [acknowledged-writes-survive, no-resurrection]
