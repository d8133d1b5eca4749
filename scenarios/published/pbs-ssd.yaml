# yaml-language-server: $schema=../schema.json
# Probabilistically bounded staleness with N=3 and R=W=1: how often is a read consistent if it
# starts as soon as the write is acknowledged? Latencies are the paper's fit to LinkedIn's SSDs
# (LNKD-SSD). They include the disk, and the coordinators hold no data, as in its model.
format: 1
name: pbs-ssd
published: { source: 'Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012' }
trials: 40000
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
client: { write: one, read: first }
timeline:
  - { label: write, at: 1s, write: { key: key-1, via: node-1 } }
  - { label: read, read: { key: key-1, via: node-2 } }
measure:
  consistent: { fresh-reads: read, expect: { share: 97.4%, within: 0.005 } }
limits: { settle: 1ms }
