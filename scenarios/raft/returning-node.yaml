# yaml-language-server: $schema=../schema.json
# T0 to T5 with Raft, as real/etcd/returning-node.yaml runs them on etcd. node-3 misses 50 writes, and has
# them 300 ms after its restart.
format: 1
name: raft-returning-node
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: T0, at: 10s, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 4s, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 3s, restart: node-3 }
  - { label: T5, after: 300ms, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
