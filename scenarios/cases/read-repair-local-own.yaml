# yaml-language-server: $schema=../schema.json
# Read repair of only the coordinator's own copy: when node-3 coordinates a read, it repairs its copy of that
# key.
format: 1
extends: read-repair-local.yaml
timeline:
  - { label: ask, read: { keys: key-1..key-10, via: node-3 } }
expect:
  violates: [replicas-converge]
  metrics:
    stale-reads: { equals: 0 }
