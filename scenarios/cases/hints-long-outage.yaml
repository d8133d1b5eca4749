# yaml-language-server: $schema=../schema.json
# The outage is longer than the hint window. No further hints are stored for node-3, and it stays stale.
format: 1
extends: hints-short-outage.yaml
sync: { hinted-handoff: { window: 10s } }
timeline:
  - { label: back, after: 60s }
expect:
  violates: [no-stale-read, replicas-converge]
  metrics:
    hints-delivered: { at-least: 0, at-most: 0 }
    hints-dropped: { at-least: 30 }
    stale-reads: { equals: 20 }
# core: `rejoin list scenarios` shows this file by default.
