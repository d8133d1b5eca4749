# yaml-language-server: $schema=../schema.json
# Defect 5: node-3 is cut off for 25 s and removed. After the network heals it keeps running outside the
# cluster. Nothing makes it rejoin, and it serves its old data.
format: 1
extends: base.yaml
cluster: { nodes: 4 }
timeline:
  - { label: start, restart: [node-2, node-3, node-4] }
  - { label: T1, isolate: node-3 }
  - { label: T4, heal: true }
  - { label: T5, after: 30s, expect: not-found }
check: [no-stale-read, acknowledged-writes-survive]
expect:
  violates: [no-stale-read]
  metrics: { members-removed: { equals: 1 }, missing-reads: { at-least: 1 } }
