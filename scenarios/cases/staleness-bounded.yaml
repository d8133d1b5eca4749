# yaml-language-server: $schema=../schema.json
# Node-3 misses overwrites in an undetected cut, and answers reads from its own copy. The period of
# comparisons bounds its staleness: it has every write from before the last pass.
format: 1
name: case-staleness-bounded
extends: base.yaml
sync: { merkle: { period: 5s } }
client: { write: quorum, read: one }
timeline:
  - { label: cut, at: 6s, isolate: node-3, for: 1500ms }
  - { label: missed, overwrite: { keys: key-1..key-20, via: node-1, clients: 4 } }
  - { label: soon, at: 9s, read: { keys: key-1..key-20, via: node-3, clients: 4 } }
  - { label: later, at: 13s, read: { keys: key-1..key-20, via: node-3, clients: 4 } }
  - { label: last, at: 30s, read: { keys: key-1..key-20, via: node-3, clients: 4 } }
check: [bounded-staleness: { versions: 1, time: 6s }, replicas-converge]
expect: { metrics: { stale-reads: { at-least: 20, at-most: 20 } } } # soon after, and only then
