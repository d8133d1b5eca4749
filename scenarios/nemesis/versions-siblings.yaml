# yaml-language-server: $schema=../schema.json
# A bounded nemesis against dotted version vectors. Clients on both sides of short partitions read and
# overwrite the same keys, so siblings appear and must be replaced. Clients do not retry, because a write that
# two replicas version becomes two versions.
format: 1
name: nemesis-versions-siblings
cluster: { nodes: 3, clients: 3, partitions: 4, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 5, join-timeout: 1s }
versions: dvv
sync: { digest-list: { period: 2s } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: one, read: one, try-timeout: 4s, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: [key-1..key-7, key-1..key-7], clients: 3 } }
  - { label: look-1, at: 2s, read: { keys: [key-1..key-7, key-1..key-7, key-1..key-7], clients: 3, every: 200ms } }
  - { label: write-1, overwrite: { keys: [key-1..key-7, key-1..key-7, key-1..key-7], clients: 3, every: 200ms } }
  - { label: look-2, read: { keys: [key-1..key-7, key-1..key-7, key-1..key-7], clients: 3, every: 200ms } }
  - { label: write-2, overwrite: { keys: [key-1..key-7, key-1..key-7, key-1..key-7], clients: 3, every: 200ms } }
  - { label: look-3, read: { keys: [key-1..key-7, key-1..key-7, key-1..key-7], clients: 3, every: 200ms } }
  - { label: read-1, at: 24s, read: { keys: key-1..key-7, via: node-1, direct: true, clients: 3 } }
  - { label: read-2, read: { keys: key-1..key-7, via: node-2, direct: true, clients: 3 } }
  - { label: read-3, read: { keys: key-1..key-7, via: node-3, direct: true, clients: 3 } }
nemesis:
  swarm: false
  from: 2s
  until: 16s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    away: { fault: isolate, every: 500ms..2s, for: 500ms..2s, target: random }
limits: { settle: 60s, settle-quiet: 500ms }
check: [acknowledged-writes-survive, conflicts-accounted, replicas-converge, siblings-bounded]
