# yaml-language-server: $schema=../schema.json
# A bounded nemesis against copies of moving partitions. Owners crash and are replaced within seconds over a
# slow network, while clients overwrite the keys being copied.
format: 1
name: nemesis-sync-hooks
cluster: { nodes: 5, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 3, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
network: { latency-by-purpose: { repair: 50ms..200ms } }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 300ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-16, clients: 4 } }
  - { label: overwrite, at: 2s, overwrite: { keys: [key-1..key-16, key-1..key-16, key-1..key-16, key-1..key-16, key-1..key-16, key-1..key-16], clients: 4, every: 700ms }, background: true }
  - { label: after, at: 30s, read: { keys: key-1..key-16, clients: 4 } }
nemesis:
  swarm: false
  from: 2s
  until: 24s
  epoch: 4s..6s
  rest: 2s..3s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 2500ms..4s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses]
