# yaml-language-server: $schema=../../schema.json
# A small Raft in Python under crashes and partitions. Does each term have one leader, do all nodes apply the
# same entries, and is the history linearizable? With `--set cluster.system.settings.reads=local` it is not
# linearizable.
format: 1
name: raft-python
cluster: { nodes: 3, clients: 2, system: { handler: "python3 node.py" } }
client: { try-timeout: 100ms }
timeline:
  - { label: load, workload: { keys: key-1..key-2, for: 8s, clients: 2, think: 20ms..100ms } }
nemesis:
  from: 500ms
  until: 4s
  mode: outages
  swarm: false
  faults:
    crash: { every: 500ms..2s, for: 200ms..500ms, target: { pick: [random, leader, nodes] } }
    partition: { every: 500ms..1s, for: 500ms..1500ms, groups: [[leader, client-1], [others, client-2]] }
check: [claims-agree, linearizable, { judged-by: "python3 recovers.py" }]
