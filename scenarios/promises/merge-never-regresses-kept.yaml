# yaml-language-server: $schema=../schema.json
# Node-4 joins, node-3 crashes and returns, node-2 is cut off, and datagrams are duplicated and reordered.
# Repairs are slow, so their data is often older than clients' recent writes, and must not replace them. A
# blind copy (hook-copy) does.
format: 1
name: promise-merge-never-regresses
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
network: { latency-by-purpose: { repair: 100ms..300ms } }
fetch: { in-flight: 1, timeout: 2s }
timeline:
  - { label: doubled, at: 3s, duplicate: { share: 20% }, for: 30s }
  - { label: overtaken, at: 3s, reorder: { share: 20% }, for: 30s }
  - { label: during, at: 3s, overwrite: { keys: [key-1..key-40, key-1..key-40, key-1..key-40, key-1..key-40], clients: 4, every: 300ms }, background: true }
  - { label: forget, at: 6s, delete: { keys: key-36..key-40, clients: 1, every: 2s }, background: true }
  - { label: grow, at: 4s, restart: node-4 }
  - { label: crash-3, at: 10s, crash: node-3 }
  - { label: return-3, at: 15s, restart: node-3 }
  - { label: cut-2, at: 22s, isolate: node-2, for: 4s }
  - { label: read, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [merge-never-regresses]
