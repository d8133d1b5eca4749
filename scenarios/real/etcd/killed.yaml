# yaml-language-server: $schema=../../schema.json
# Each process in turn, including the leader, is killed.
# Documented: uncommitted writes may be lost when a leader fails, "however, no committed writes are ever lost"
# (https://github.com/etcd-io/website/blob/632df49/content/en/docs/v3.4/op-guide/failures.md).
# Seen: the others elect a leader within two seconds, and every acknowledged write survives.
format: 1
extends: one-power.yaml
timeline:
  - { label: fault, crash: { target: node-1, of: process } }
  - { label: second, crash: { target: node-2, of: process } }
  - { label: third, crash: { target: node-3, of: process } }
