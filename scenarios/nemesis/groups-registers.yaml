# yaml-language-server: $schema=../schema.json
# Compare-and-set on Raft groups with slow disks. Leaders crash or are cut off from the other nodes but
# not from the clients, which retry quickly.
format: 1
name: nemesis-groups-registers
cluster: { nodes: 3, clients: 4, partitions: 1 }
membership: { remove-after: never }
disk: { sync: 2ms..30ms }
replicate: { raft: { reads: { pick: [read-index, read-index, lease, log] } } }
client: { try-timeout: 60ms, timeout: 2s, avoid-silent: 100ms }
timeline:
  - { label: work, at: 500ms, workload: { model: cas-register, for: 8s, clients: 4, think: 5ms..60ms } }
nemesis:
  swarm: false
  mode: outages
  from: 1s
  until: 8s
  faults:
    crash: { every: 500ms..2s, for: 100ms..600ms, target: random }
    cut: { fault: random-partition, every: 300ms..1s, for: 300ms..900ms, share: 40%..70% }
check: [linearizable, applied-exactly-once, replicas-converge, raft-election-safety, raft-state-machine-safety]
