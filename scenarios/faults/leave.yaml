# yaml-language-server: $schema=../schema.json
# Leave: each partition has one replica, so a crash of the leader would lose its keys. The leader leaves
# instead: it serves until the others have copied its partitions, and then exits.
format: 1
name: fault-leave
extends: base.yaml
cluster: { replication: 1, rebalance: staged }
timeline:
  - { label: leave, at: 5s, leave: leader }
  - { label: exited, when: { halted: any } }
  - { label: kept, when: { quiet: 2s }, read: { keys: key-1..key-10 }, expect: value }
check: [departures-are-final, acknowledged-writes-survive, one-map-an-epoch, raft-election-safety, rebalance-finishes]
expect:
  metrics: { members-removed: { equals: 1 }, lost-writes: { equals: 0 } }
