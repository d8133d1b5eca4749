# yaml-language-server: $schema=../schema.json
# Outages outlast a small backlog, so a node that returns needs a full copy. One copy must be enough.
format: 1
name: nemesis-delta-copies
cluster: { nodes: 3, clients: 2, partitions: 2 }
membership: { remove-after: never }
versions: hlc
sync: { delta-log: { period: 1s, backlog: 8KiB } }
client: { write: quorum }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-50, for: 10s, clients: 2, mix: { write: 100% }, value-size: 500B, think: 300ms } }
nemesis:
  swarm: false
  from: 2s
  until: 11s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 5s..8s, target: random }
limits: { settle-quiet: 6s }
check: [replicas-converge, { repair-is-bounded: { repeats: 2 } }]
