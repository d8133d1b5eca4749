# yaml-language-server: $schema=../schema.json
# An operator removes the dead node-4 for good. A minute later somebody starts it with its old disk. It is
# refused, and exits. After cockroachdb/cockroach#69245.
format: 1
name: case-removed-node-returns
extends: base.yaml
cluster: { nodes: 4 }
membership: { remove-after: never }
timeline:
  - { label: dead, at: 5s, crash: node-4 }
  - { label: remove, after: 1s, remove: node-4 }
  - { label: missed, after: 10s, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: zombie, after: 1m, restart: node-4 }
  - { label: refused, when: { halted: node-4 } }
  - { label: ask, after: 5s, read: { keys: key-1..key-40, clients: 4 }, expect: value }
check: [acknowledged-writes-survive, membership-agrees, no-stale-read, no-under-replicated-partitions]
expect:
  metrics: { members-removed: { equals: 1 } }
