# yaml-language-server: $schema=../schema.json
# Defect 2: defect 1 spreads. While node-3 is away the map still names it, so the healthy node-2 answers its
# health checks with 503, and the leader removes it after three. node-3 returns too late to prevent that, and
# is removed for the same reason. One crash leaves one node of three.
format: 1
extends: base.yaml
timeline:
  - { label: T4, after: 20s }
  - { label: T5, expect: not-found }
  - { label: cascade, after: 20s }
check: [acknowledged-writes-survive, no-duplicate-nodes]
expect:
  metrics: { members-removed: { equals: 3 }, hooks-fired: { equals: 0 } }
