# yaml-language-server: $schema=../schema.json
# Clients lose their connection for a while, and back off. Afterwards they must be as fast as before.
format: 1
name: nemesis-client-backoff
cluster: { nodes: 3, clients: 1, partitions: 4 }
membership: { remove-after: never }
versions: hlc
client: { write: quorum, read: quorum, backoff: 10ms..1s }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-20, for: 10s, think: 100ms } }
nemesis:
  swarm: false
  from: 2s
  until: 10s
  faults:
    offline: { fault: isolate, every: 1s..3s, for: 1s..3s, target: clients }
check: [returns-to-normal]
