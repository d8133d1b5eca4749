# yaml-language-server: $schema=../schema.json
# A client caches the partition map for ten minutes. While it is cut off, node-4 joins and node-1 is removed,
# so it keeps using a stale map. Former owners coordinate its requests or redirect them, and no acknowledged
# write is lost.
format: 1
cluster: { nodes: 4, founders: 3, clients: 2, replication: 2 }
membership: { interval: 1s, timeout: 500ms }
versions: dvv
sync: merkle
client: { write: quorum, read: quorum, cached-map: true, map-refresh: 10m }
timeline:
  - { label: first, at: 10s, write: { keys: key-1..key-60, clients: 2 } }
  - { label: deaf, isolate: client-1, for: 40s }
  - { label: join, after: 1s, restart: node-4 }
  - { label: dies, at: 25s, crash: node-1 }
  - { label: moved, when: { removed: node-1 } }
  - { label: hears, when: { ended: deaf } }
  - { label: load, after: 1s, workload: { keys: key-1..key-60, operations: 300, clients: 2, think: 5ms..20ms } }
  - { label: last, when: { quiet: 5s }, read: { keys: key-1..key-60, clients: 2 }, expect: value }
check: [acknowledged-writes-survive, replicas-converge]
expect: { metrics: { lost-writes: 0, failed-operations: 0 } }
