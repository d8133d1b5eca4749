# yaml-language-server: $schema=../schema.json
# 1,000 groups on five nodes elect their leaders and go idle. From then on they cost less than twice the
# heartbeats of one group.
format: 1
name: raft-idle
cluster: { nodes: 5, partitions: 1000 }
replicate: raft
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-10 } }
  - { label: idle, at: 10s, wait: true }
check: [replicas-converge, raft-election-safety]
