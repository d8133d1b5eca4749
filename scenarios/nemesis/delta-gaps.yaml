# yaml-language-server: $schema=../schema.json
# A bounded nemesis against a small backlog. Nodes crash or are cut off while clients write new keys, and some
# outages are longer than the backlog reaches.
format: 1
name: nemesis-delta-gaps
cluster: { nodes: 3, clients: 4, partitions: 2, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 10, join-timeout: 1s }
versions: timestamp
sync: { delta-log: { period: 500ms, backlog: 600B } }
fetch: { timeout: 300ms, attempts: 2, backoff: 250ms, chunk: 200B }
coordinator: { timeout: 200ms }
client: { write: quorum, read: quorum, try-timeout: 300ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: load, write: { keys: key-1..key-240, clients: 4, every: 200ms }, background: true }
  - { label: after, at: 16s, read: { keys: key-1..key-240, clients: 4 } }
nemesis:
  swarm: false
  from: 1s
  until: 12s
  epoch: 4s..5s
  rest: 500ms..1s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 300ms..3s, target: random }
    away: { fault: isolate, every: 1s..3s, for: 300ms..3s, target: random }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, replicas-converge]
