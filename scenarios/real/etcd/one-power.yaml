# yaml-language-server: $schema=../../schema.json
# Each machine in turn, including the leader's, loses power.
# Documented: uncommitted writes may be lost when a leader fails, "however, no committed writes are ever lost"
# (https://github.com/etcd-io/website/blob/632df49/content/en/docs/v3.4/op-guide/failures.md).
# Seen: the others elect a leader within two seconds, and every acknowledged write survives.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: load, at: 3s, write: { keys: key-1..key-150, every: 50ms }, background: true }
  - { label: fault, crash: node-1, for: 2s }
  - { label: second, at: 7s, crash: node-2, for: 2s }
  - { label: third, at: 11s, crash: node-3, for: 2s }
  - { label: look, remove: true }
  - { label: look, at: 20s, read: { keys: key-1..key-150 } }
