# yaml-language-server: $schema=../schema.json
# A bounded nemesis against stored values. Clients overwrite and read a few keys at quorum while the replicas
# crash and return in turn. A record with the version of one write and the value of another passes every
# comparison of versions, so only a check of values detects it.
format: 1
name: nemesis-store-values
cluster: { nodes: 3, clients: 4, partitions: 4, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 1s }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-6, clients: 4 } }
  - { label: load, at: 2s, workload: { keys: key-1..key-6, for: 10s, clients: 4, mix: { read: 60%, write: 40% }, think: 50ms..200ms }, background: true }
  - { label: after, at: 16s, read: { keys: key-1..key-6, clients: 4 } }
nemesis:
  swarm: false
  from: 2s
  until: 12s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 500ms..2s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [answers-name-their-writes, acknowledged-writes-survive, no-stale-read, replicas-converge]
