# yaml-language-server: $schema=../schema.json
# More clients than replicas overwrite a few keys while nodes are cut off and one loses its data. Version
# vectors must have an entry for each replica that counted a write, never for each client.
format: 1
name: nemesis-versions-actors
cluster: { nodes: 3, clients: 9, partitions: 4, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 5, join-timeout: 1s }
versions: dvv
sync: { rejoin-sync: { source: all }, digest-list: { period: 2s } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 1s, timeout: 3s, avoid-silent: 1s }
timeline:
  - label: load
    workload: { keys: key-1..key-7, for: 12s, clients: 9, mix: { read: 25%, write: 75% }, rate: 20/s }
nemesis:
  swarm: false
  from: 2s
  until: 12s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    away: { fault: isolate, every: 500ms..2s, for: 500ms..2s, target: random }
    lost: { fault: restart, every: 3s..5s, wipe: data, target: random }
limits: { settle: 60s, settle-quiet: 500ms }
check: [replicas-converge, version-vectors-bounded]
