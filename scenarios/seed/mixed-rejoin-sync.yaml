# yaml-language-server: $schema=../schema.json
# Node-3 misses overwrites, deletes and new keys, and all of them are read there. tests/sim/run/golden/strategies.txt
# has the staleness and cost under each mechanism.
format: 1
extends: ../base.yaml
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
timeline:
  - { label: T3, overwrite: { keys: key-1..key-25 } }
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: T3-deletes, delete: { keys: key-26..key-50 } }
  - { label: T3-writes, write: { keys: key-101..key-125 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, when: { quiet: 5s }, read: { keys: key-1..key-125, via: node-3, direct: true } }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive, no-resurrection]
