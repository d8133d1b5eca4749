# yaml-language-server: $schema=../schema.json
# Defect 4: an outage of 6 s is too short to be detected. The map stays the same, no hook runs, and node-3
# lacks the writes that it missed.
format: 1
extends: base.yaml
timeline:
  - { label: T2, remove: true }
  - { label: T3, after: 0.5s }
  - { label: T4, at: 36.4s }
  - { label: T5, after: 10s, expect: not-found }
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics: { missing-reads: { at-least: 1 }, members-removed: { equals: 0 }, hooks-fired: { equals: 0 } }
