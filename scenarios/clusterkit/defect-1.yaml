# yaml-language-server: $schema=../schema.json
# Defect 1: three copies on three nodes. With two nodes left, the rebalance is rejected, so the map never
# changes and no hook runs. node-3 returns and stays stale.
format: 1
extends: base.yaml
timeline:
  - { label: T5, expect: not-found }
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics:
    missing-reads: { at-least: 1 }
    hooks-fired: { equals: 0 }
    repair-bytes: { equals: 0 }
    members-removed: { equals: 1 }
