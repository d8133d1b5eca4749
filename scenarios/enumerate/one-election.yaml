# yaml-language-server: $schema=../schema.json
# Nodes with slow disks stand for election at nearly the same time: is there one leader a term, wherever a node crashes?
# rejoin enumerate one-election --crashes 1 --reorders 1 --down 1ms
format: 1
name: one-election
cluster: { nodes: 3, partitions: 1, replication: 3 }
raft: { heartbeat: 50ms, election: 300ms..400ms, pre-vote: false }
disk: { sync: 20ms..30ms }
timeline:
  - { label: elected, at: 500ms, wait: true }
check: [raft-election-safety]
