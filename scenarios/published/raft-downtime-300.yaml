# yaml-language-server: $schema=../schema.json
# Time without a leader after a crash, in LogCabin with election timeouts of 150 to 300 ms (figure
# 16). The run begins at the last heartbeat of node-1, which crashes before the next one is due. Two
# of the other four servers have shorter logs and cannot win. The figure's maxima are single trials,
# and are not checked.
format: 1
name: raft-downtime-300
published:
  source: 'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014'
  fitted: a latency of 2.5 ms and no disk time; the paper gives only a broadcast time of about 15 ms
trials: 4000
cluster: { nodes: 5, partitions: 1 }
membership: { detector: none }
raft:
  heartbeat: 75ms
  election: 150ms..300ms
  pre-vote: false
  check-quorum: false
  initial:
    node-1..node-3: { term: 2, log: [2, 2] }
    node-4..node-5: { term: 2, log: [2] }
network: { latency: 2500us, bandwidth: 0B }
disk: { append: 0ms, sync: 0ms, read: 0ms }
timeline:
  - { label: crash, at: { pick: 0ms..75ms }, crash: node-1 }
  - { label: elected, when: { leader: any } }
measure:
  downtime: { from: crash, to: elected, expect: { mean: 181ms, p50: 171ms, within: 15% } }
limits: { settle: 1ms }
