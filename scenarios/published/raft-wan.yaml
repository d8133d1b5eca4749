# yaml-language-server: $schema=../schema.json
# Time until five Raft servers on a wide-area network elect a leader, when all their timers start
# together. Ongaro measured it with his simulator AvailSim, without processing or disk time.
format: 1
name: raft-wan
published: { source: 'Ongaro, "Consensus: Bridging Theory and Practice", dissertation, 2014, chapter 9' }
trials: 10000
cluster: { nodes: 5, partitions: 1 }
membership: { detector: none }
raft: { heartbeat: 150ms, election: 300ms..600ms, pre-vote: false, check-quorum: false }
network: { latency: 30ms..40ms, bandwidth: 0B }
disk: { append: 0ms, sync: 0ms, read: 0ms }
timeline:
  - { label: elected, when: { leader: any } }
measure:
  election:
    to: elected
    expect:
      - { mean: 429.9ms, p50: 410ms, p90: 489ms, within: 3% }
      - { p99: 833ms, p99.9: 985ms, within: 10% }
limits: { settle: 1ms }
