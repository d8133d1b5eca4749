# yaml-language-server: $schema=../schema.json
# A bounded nemesis against comparisons. Nodes crash or are cut off while keys are deleted and rewritten, and
# compare their data with the others on return. Comparisons only pull, because a rejected push would reveal
# the tombstone.
format: 1
name: nemesis-sync-deletes
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 3, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
versions: timestamp
sync: { digest-list: { period: 2s, direction: pull } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 300ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
  - { label: delete, at: 3s, delete: { keys: key-1..key-30, clients: 4, every: 2s }, background: true }
  - { label: anew, at: 20s, write: { keys: key-1..key-5, clients: 4 } }
  - { label: read-1, at: 36s, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
  - { label: read-2, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
  - { label: read-3, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
nemesis:
  swarm: false
  from: 2s
  until: 20s
  epoch: 4s..5s
  rest: 2s..3s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 500ms..3s, target: random }
    away: { fault: isolate, every: 1s..3s, for: 500ms..3s, target: random }
limits: { settle: 60s, settle-quiet: 500ms }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, replicas-converge]
