# yaml-language-server: $schema=../schema.json
# A node crashes and restarts every few seconds under load. Does its repair ever finish, and how much copying
# is wasted?

# rejoin compare scenarios/compare/flapping.yaml --sync none,hook-copy,rejoin-sync,merkle,hinted-handoff+merkle --vary timeline.flaps.crash-loop.up=1s,5s,20s
format: 1
extends: base.yaml
# Repairs run one partition at a time over a slow link. They take about two seconds, which is longer than the
# node's shortest uptime.
network: { latency-by-purpose: { repair: 20ms } }
fetch: { in-flight: 1 }
timeline:
  - label: writes
    at: 18s
    workload: { keys: key-1..key-200, for: 60s, clients: 4, rate: 20/s, mix: { read: 30%, write: 70% } }
    background: true
  - { label: flaps, at: 20s, crash-loop: { target: node-3, down: 4s, up: 5s }, for: 60s }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-50, via: node-3, direct: true } }
