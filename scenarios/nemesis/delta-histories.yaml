# yaml-language-server: $schema=../schema.json
# A bounded nemesis against replication ids. Nodes sync rarely, so a power loss of node-1 cuts off changes that
# the others have already fetched. It then reuses their offsets for failed writes that only it has received.
format: 1
name: nemesis-delta-histories
cluster: { nodes: 3, clients: 4, partitions: 2, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 10, join-timeout: 1s }
store: { fsync: 2s }
versions: timestamp
sync: { delta-log: { period: 300ms } }
fetch: { timeout: 300ms, attempts: 2, backoff: 250ms }
coordinator: { timeout: 200ms }
client: { write: quorum, read: quorum, tries: 1, try-timeout: 300ms, timeout: 3s, avoid-silent: 300ms }
timeline:
  - { label: load, write: { keys: key-1..key-400, clients: 4, every: 120ms }, background: true }
  - { label: after, at: 16s, read: { keys: key-1..key-20, clients: 4 } }
nemesis:
  swarm: false
  from: 1s
  until: 12s
  epoch: 4s..5s
  rest: 200ms..500ms
  faults:
    kill: { fault: crash, every: 500ms..2s, for: 100ms..400ms, target: node-1 }
    apart: { fault: partition, every: 500ms..2s, for: 500ms..2s, groups: [[node-1], [others]] }
limits: { settle: 60s, settle-quiet: 2s }
check: [replicas-converge]
