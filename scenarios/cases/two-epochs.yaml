# yaml-language-server: $schema=../schema.json
# Replicas continuously compare their trees over a slow network, and the map often changes between a request
# and its reply.
format: 1
name: case-two-epochs
extends: base.yaml
cluster: { nodes: 5 }
sync: { merkle: { period: 2s, concurrency: 4 } }
network: { latency-by-purpose: { repair: { constant: 150ms } } }
timeline:
  - { label: during, at: 4s, overwrite: { keys: [key-1..key-40, key-1..key-40], clients: 4, every: 800ms }, background: true }
  - { label: crash, at: 5s, crash: node-5, for: 5s }
  - { label: crash-again, at: 14s, crash: node-4, for: 5s }
  - { label: read-4, at: 50s, read: { keys: key-1..key-40, via: node-4, direct: true, clients: 4 } }
  - { label: read-5, read: { keys: key-1..key-40, via: node-5, direct: true, clients: 4 } }
