# yaml-language-server: $schema=../schema.json
# The 99.9th percentiles of write and read latency at each level, with N=3 and LNKD-SSD (table 4).
# The cluster is that of pbs-ssd.yaml. Where the table repeats a level, this is its first value.
format: 1
name: pbs-latency-ssd
published: { source: 'Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012' }
trials: 4
cluster: { nodes: 5, partitions: 1, replication: 3, capacity: { node-1..node-2: 0 } }
membership: { detector: none }
raft: { heartbeat: 1m, election: 3m..6m }
network:
  latency:
    mixture:
      - { weight: 9122, latency: { pareto: { minimum: 235us, shape: 10 } } }
      - { weight: 878, latency: { exponential: 602410ns } }
  bandwidth: 0B
  links:
    - { from: client-1, latency: 0ms }
    - { to: client-1, latency: 0ms }
disk: { append: 0ms, sync: 0ms, read: 0ms }
versions: timestamp
timeline:
  - { label: w1, at: 1s, workload: { keys: key-1..key-1000, operations: 50000, mix: { write: 100% }, level: one, via: node-1 } }
  - { label: w2, workload: { keys: key-1..key-1000, operations: 50000, mix: { write: 100% }, level: 2, via: node-1 } }
  - { label: w3, workload: { keys: key-1..key-1000, operations: 50000, mix: { write: 100% }, level: 3, via: node-1 } }
  - { label: r1, workload: { keys: key-1..key-1000, operations: 50000, mix: { read: 100% }, level: first, via: node-2 } }
  - { label: r2, workload: { keys: key-1..key-1000, operations: 50000, mix: { read: 100% }, level: 2, via: node-2 } }
  - { label: r3, workload: { keys: key-1..key-1000, operations: 50000, mix: { read: 100% }, level: 3, via: node-2 } }
measure:
  write-1: { latency: w1, expect: { p99.9: 0.66ms, within: 5% } }
  write-2: { latency: w2, expect: { p99.9: 1.63ms, within: 5% } }
  write-3: { latency: w3, expect: { p99.9: 4.09ms, within: 5% } }
  read-1: { latency: r1, expect: { p99.9: 0.66ms, within: 5% } }
  read-2: { latency: r2, expect: { p99.9: 1.63ms, within: 5% } }
  read-3: { latency: r3, expect: { p99.9: 4.14ms, within: 5% } }
limits: { settle: 1ms }
