# yaml-language-server: $schema=../schema.json
# Defect 11: ClusterKit's examples keep their store in memory, so a killed process loses all its data, and no
# hook restores it.
format: 1
extends: base.yaml
timeline:
  - { label: T2, remove: true }
  - { label: T3, after: 0.5s }
  - { label: T4, at: 36.4s, restart: { target: node-3, wipe: data } }
  - { label: T5, after: 10s, expect: not-found }
check: [no-stale-read, replicas-converge, acknowledged-writes-survive]
expect:
  violates: [no-stale-read, replicas-converge]
  metrics: { missing-keys: { equals: 150 }, hooks-fired: { equals: 0 } }
