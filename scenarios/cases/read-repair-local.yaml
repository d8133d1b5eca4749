# yaml-language-server: $schema=../schema.json
# Read repair of only the coordinator's own copy: node-1 coordinates reads of keys that node-3 missed, and
# node-3 stays stale.
format: 1
extends: read-repair-what-is-read.yaml
sync: { read-repair: { scope: local } }
expect:
  violates: [no-stale-read, replicas-converge]
  metrics:
    stale-reads: { equals: 10 }
    repair-bytes: { at-least: 0, at-most: 0 }
