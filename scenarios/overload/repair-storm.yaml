# yaml-language-server: $schema=../schema.json
# The copies that replace a dead node overload the network. Health checks time out, healthy nodes are
# evicted, and their partitions have to be copied too.
format: 1
name: repair-storm
cluster: { nodes: 5, partitions: 16 }
versions: timestamp
sync: rejoin-sync
network: { bandwidth: 1MB }
fetch: { in-flight: 8, chunk: 2MiB }
raft: { heartbeat: 1s, election: 5s..10s }
membership: { interval: 1s, timeout: 500ms }
preload: { keys: key-1..key-1000, value-size: 32KiB }
timeline:
  - { label: down, at: 15s, crash: node-5 }
  - { label: end, at: 90s, read: key-1 }
check: [no-false-eviction]
expect: { violates: [no-false-eviction] }
# core: `rejoin list scenarios` shows this file by default.
