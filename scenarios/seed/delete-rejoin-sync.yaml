# yaml-language-server: $schema=../schema.json
# Node-3 misses 50 deletes. Full sync on rejoin copies the tombstones like any other version.
format: 1
extends: rejoin-sync-freshest.yaml
timeline:
  - { label: T3, delete: { keys: key-1..key-50 } }
  - { label: T5, read: { key: key-25 }, expect: not-found }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive, no-resurrection]
