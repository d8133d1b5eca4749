# yaml-language-server: $schema=../schema.json
# The probability of a split vote among five servers, when the latency is 10% of the range of
# election timeouts. The tolerance is three standard errors.
format: 1
name: raft-split-10
published: { source: 'Ongaro, "Consensus: Bridging Theory and Practice", dissertation, 2014, chapter 9' }
trials: 10000
cluster: { nodes: 5, partitions: 1 }
membership: { detector: none }
raft: { heartbeat: 500ms, election: 1000ms..1100ms, pre-vote: false, check-quorum: false }
network: { latency: 10ms, bandwidth: 0B }
disk: { append: 0ms, sync: 0ms, read: 0ms }
timeline:
  - { label: elected, when: { leader: any } }
measure:
  split: { metric: split-votes, above: 0, predict: split-vote, expect: { share: 0.86%, within: 0.003 } }
limits: { settle: 1ms }
