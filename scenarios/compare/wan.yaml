# yaml-language-server: $schema=../schema.json
# Copies are in three regions. What does a repair cost when a round trip takes 80 ms?

# rejoin compare scenarios/compare/wan.yaml --sync none,hook-copy,rejoin-sync,merkle,digest-list --vary network.latency=1ms,40ms,100ms
format: 1
extends: base.yaml
membership: { interval: 2s, timeout: 1s }
raft: { heartbeat: 250ms, election: 1s..2s }
network: { latency: 40ms }
client: { try-timeout: 2s, timeout: 10s }
timeline:
  - { label: down, at: 60s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-50, via: node-3, direct: true } }
