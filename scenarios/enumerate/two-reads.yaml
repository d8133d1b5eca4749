# yaml-language-server: $schema=../schema.json
# A write has reached one replica, and a client reads it twice at quorum. Can a late message make the second
# read older than the first?
#   rejoin enumerate two-reads --from first --reorders 2 --depth 2
format: 1
name: two-reads
cluster: { nodes: 3, clients: 2, partitions: 1, replication: 3 }
network: { latency: 1ms }
versions: timestamp
sync: { read-repair: { mode: blocking } }
client: { write: one, read: quorum }
timeline:
  - { label: apart, partition: [[node-1], [others]], for: 20ms }
  - { label: write, write: { keys: key-1, via: node-1 }, client: client-2 }
  - { label: first, after: 30ms, read: { key: key-1, via: node-1 } }
  - { label: second, after: 5ms, read: { key: key-1, via: node-3 } }
check: [monotonic-reads]
