# yaml-language-server: $schema=../schema.json
# If a rumor is pushed to random sites with m messages for each site, a share of e^-m never hears
# it. Here the rumor is SWIM's suspicion of a dead member, which each of 999 members sends three
# times once it has heard it. So the share r that hears it satisfies 1 - r = e^-3r, and r is 94.05%.
format: 1
name: gossip-reach
published: { source: 'Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", PODC 1987' }
trials: 30
cluster: { nodes: 999, partitions: 1 }
membership: { detector: { swim: { lifeguard: false, retransmit-mult: 1, push-pull: 0s } }, remove-after: never }
raft: { heartbeat: 1m, election: 3m..6m }
timeline:
  - { label: crash, at: 1s, crash: node-3 }
  - { label: rumor, when: { suspected: node-3 } }
  - { label: over, after: 4s, wait: true }
measure:
  reached: { count: { suspected: node-3 }, to: over, per: 998, predict: gossip-reach, expect: { share: 94.05%, within: 0.01 } }
limits: { settle: 1ms }
