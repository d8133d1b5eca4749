# yaml-language-server: $schema=../schema.json
# Responsibilities when a node joins: the coordinator adds it and assigns it partitions. The application must
# fetch their data, which it does not do here.
format: 1
extends: ../base.yaml
cluster: { nodes: 4, founders: 3 }
timeline:
  - { label: T1, remove: true }
  - { label: T2, remove: true }
  - { label: T3, remove: true }
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: J1, at: 30s, restart: node-4 }
  - { label: J2, when: { joined: node-4 } }
  - { label: J3, when: { quiet: 5s }, read: { key: key-25, via: node-4, direct: true }, expect: not-found }
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics: { missing-reads: { at-least: 1 } }
