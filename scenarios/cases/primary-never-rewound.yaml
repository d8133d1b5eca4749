# yaml-language-server: $schema=../schema.json
# An old primary that is never rewound serves its own values for ever. It took writes after the
# failover, so it cannot follow the new primary. After
# https://github.com/patroni/patroni/issues/2118.
format: 1
name: case-primary-never-rewound
extends: primary-behind-partition.yaml
replicate: { primary: { diverged: stop } }
timeline:
  - { label: apart, at: 1m, read: { keys: key-1..key-3, via: node-3, direct: true }, expect: value }
check: [replicas-converge, no-stale-read]
expect:
  violates: [replicas-converge, no-stale-read]
  metrics: { lost-writes: { equals: 3 }, stale-keys: { at-least: 3 } }
