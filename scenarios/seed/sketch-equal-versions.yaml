# yaml-language-server: $schema=../schema.json
# A versioned merge that treats equal versions as a conflict. In every comparison, identical replicas find a
# conflict in each key, resolve it and store the result. No data is stale, but repair transfers and rewrites
# all data forever.
format: 1
name: sketch-equal-versions
extends: ../cases/base.yaml
sync: { versioned-merge: { equal: conflict, period: 2s } }
timeline:
  - { label: back, at: 10s, restart: node-3 }
  - { label: read-3, after: 5s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 }, expect: value }
  - { label: idle, at: 40s, read: { keys: key-1..key-40, clients: 4 }, expect: value }
check: [acknowledged-writes-survive, merge-never-regresses, no-stale-read-after-repair, repair-is-bounded, replicas-converge]
expect:
  violates: [repair-is-bounded]
