# yaml-language-server: $schema=../schema.json
# Like `staleness-bounded`, without periodic passes. node-3 compares only on a return, and its outage was
# never detected, so its staleness grows without bound.
format: 1
name: case-staleness-unbounded
extends: staleness-bounded.yaml
sync: { merkle: { period: 0s } }
expect:
  violates: [bounded-staleness, replicas-converge]
  metrics: { stale-reads: { at-least: 60, at-most: 60 }, staleness-max-ns: { at-least: 20s } }
