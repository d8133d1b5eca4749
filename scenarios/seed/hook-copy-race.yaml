# yaml-language-server: $schema=../schema.json
# The partition-change hook overwrites blindly. Writes that node-3 accepts during the copy are lost there when
# the copy arrives.
format: 1
extends: ../base.yaml
sync: hook-copy
fetch: { in-flight: 8 }
network:
  latency-by-purpose: { repair: { constant: 50ms } } # the copy is slow compared with the clients
timeline:
  - { label: T5, remove: true }
  - { label: race, when: { repair-started: node-3 }, overwrite: { keys: key-1..key-100, level: all } }
  - { label: T5, when: { quiet: 5s }, read: { keys: key-1..key-100, via: node-3, direct: true }, expect: value }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive, merge-never-regresses]
expect:
  violates: [merge-never-regresses, no-stale-read, replicas-converge]
