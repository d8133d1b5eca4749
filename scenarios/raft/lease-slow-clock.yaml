# yaml-language-server: $schema=../schema.json
# The leader's clock runs at a tenth of its speed, and the leader is cut off. Its lease outlasts the
# election of a successor, so it serves a stale read. With `reads: read-index` it does not answer.
format: 1
name: raft-lease-slow-clock
cluster: { nodes: 3, clients: 2, partitions: 1 }
membership: { remove-after: never }
replicate: { raft: { reads: lease } }
client: { try-timeout: 50ms, timeout: 2s }
timeline:
  - { label: old, at: 1s, write: { key: key-1 } }
  - { label: renew, read: { key: key-1 } }
  - { label: slow, clock-rate: { target: node-1, rate: -90% }, for: 3s }
  - { label: cut, partition: [[node-1], [node-2, node-3]], for: 3s }
  - { label: new, after: 700ms, overwrite: { key: key-1, via: node-2 } }
  - { label: stale, read: { key: key-1, via: node-1 } }
check: [linearizable]
expect: { violates: [linearizable] }
# core: `rejoin list scenarios` shows this file by default.
