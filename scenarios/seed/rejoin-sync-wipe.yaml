# yaml-language-server: $schema=../schema.json
# Full sync on rejoin with a wipe: node-3 copies from all replicas, then replaces its own data with the
# result.
format: 1
extends: ../base.yaml
versions: timestamp
sync: { rejoin-sync: { mode: wipe, source: all } }
timeline:
  - { label: T5, expect: value }
