# yaml-language-server: $schema=../schema.json
# Settings shared by all Maelstrom workloads. The network partitions and slows down. Nodes never crash,
# because they keep their state only in memory.
format: 1
cluster:
  nodes: 3
  clients: 4
  system: { maelstrom: "./node" }
client: { timeout: 5s }
nemesis:
  from: 3s
  until: 20s
  mode: outages
  swarm: false
  faults:
    isolate: { every: 2s..6s, for: 1s..5s }
    random-partition: { every: 2s..6s, for: 1s..5s, share: 20%..60% }
    slow-link: { every: 2s..6s, for: 1s..3s, extra: 50ms..500ms }
