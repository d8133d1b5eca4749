# yaml-language-server: $schema=../schema.json
# After https://github.com/patroni/patroni/issues/2118. The old primary takes writes after the
# failover, so its timeline diverges. It is never rewound, so it cannot follow the new primary, and
# serves its own values for ever.
format: 1
name: case-primary-never-rewound
extends: primary-behind-partition.yaml
replicate: { primary: { diverged: stop } }
timeline:
  - { label: apart, at: 1m, read: { keys: key-1..key-3, via: node-3, direct: true }, expect: value }
check: [replicas-converge, no-stale-read]
expect:
  violates: [replicas-converge, no-stale-read]
  metrics: { lost-writes: { equals: 0 }, stale-keys: { at-least: 3 } }
