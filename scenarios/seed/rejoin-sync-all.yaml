# yaml-language-server: $schema=../schema.json
# Full sync on rejoin from all replicas. It misses no record that any of them has, at several times the cost.
format: 1
extends: ../base.yaml
versions: timestamp
sync: { rejoin-sync: { source: all } }
timeline:
  - { label: T5, expect: value }
