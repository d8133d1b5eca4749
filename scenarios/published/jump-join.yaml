# yaml-language-server: $schema=../schema.json
# When a tenth node joins nine, jump hash moves a tenth of the partitions. The tolerance is three
# standard errors.
format: 1
name: jump-join
published: { source: 'Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash Algorithm", 2014' }
cluster: { nodes: 10, founders: 9, partitions: 20000, replication: 1, placement: jump, rebalance: immediate }
membership: { detector: none }
timeline:
  - { label: join, at: 1s, restart: node-10 }
  - { label: moved, when: { rebalanced: any } }
measure:
  moved: { metric: partitions-moved, per: 20000, predict: join-moves, expect: { share: 10%, within: 0.0064 } }
