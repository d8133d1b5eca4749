# yaml-language-server: $schema=../schema.json
# Each machine in turn, including the leader's, loses power, as in real/etcd/one-power.yaml. Writes time
# out until another leader is elected, and every acknowledged write survives.
format: 1
name: raft-failover
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 3s, write: { keys: key-1..key-150, every: 50ms }, background: true }
  - { label: fault, at: { pick: 3200ms..3900ms }, crash: node-1, for: 2s }
  - { label: second, at: 7s, crash: node-2, for: 2s }
  - { label: third, at: 11s, crash: node-3, for: 2s }
  - { label: look, at: 19s, read: { keys: key-1..key-150 } }
