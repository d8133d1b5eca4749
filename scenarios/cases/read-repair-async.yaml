# yaml-language-server: $schema=../schema.json
# A write has reached only node-1. A quorum read through node-1 returns it, and starts a slow repair. Before
# that finishes, a read through node-2 asks the other two replicas and returns the older value.
format: 1
cluster: { nodes: 3, partitions: 8, replication: 3 }
membership: { failures: 1000 }
network:
  latency: 1ms
  links:
    - { purpose: repair, latency: 300ms }
    - { from: node-1, to: node-2, purpose: foreground, latency: 100ms } # node-3 is nearer to node-2
versions: timestamp
sync: { read-repair: { mode: async } }
client: { write: all, read: quorum }
timeline:
  - { label: load, write: key-1 }
  - { label: split, after: 1s, partition: { groups: [[node-1, client-1], [others]] }, for: 3s }
  - { label: change, overwrite: { key: key-1, level: one, via: node-1 } }
  - { label: healed, when: { ended: split } }
  - { label: newer, after: 5s, read: { key: key-1, via: node-1 }, expect: value }
  - { label: older, read: { key: key-1, via: node-2 }, expect: value }
check: [monotonic-reads, replicas-converge]
expect: { violates: [monotonic-reads] }
