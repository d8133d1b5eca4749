# yaml-language-server: $schema=../schema.json
# A bounded nemesis against tombstones that are collected once every owner has seen them. Nodes crash or are
# cut off while keys are deleted and rewritten. They return with the deleted values after the others have
# compared several times.
format: 1
name: nemesis-sync-tombstones
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 8, join-timeout: 1s }
versions: timestamp
tombstones: { rule: after-repair, repair-delay: 200ms }
sync: { merkle: { period: 500ms, concurrency: 4 } }
fetch: { timeout: 500ms, backoff: 250ms }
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
    kill: { fault: crash, every: 500ms..2s, for: 1s..4s, target: random }
    away: { fault: isolate, every: 500ms..2s, for: 1s..4s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, replicas-converge]
