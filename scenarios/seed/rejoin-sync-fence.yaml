# yaml-language-server: $schema=../schema.json
# Full sync on rejoin behind a fence: during the repair, node-3 rejects reads instead of returning old data.
format: 1
extends: ../base.yaml
versions: timestamp
sync: rejoin-sync
gate: fence
fetch: { in-flight: 1 }
timeline:
  - { label: T5, remove: true } # defined again below, after the new steps
  - { label: early, when: { repair-started: node-3 }, read: { keys: key-101..key-150, via: node-3, direct: true } }
  - { label: T5, when: { quiet: 5s }, read: { key: key-125, via: node-3, direct: true }, expect: value }
expect:
  metrics: { unavailable-reads: { at-least: 1 } }
