# yaml-language-server: $schema=../schema.json
# Reconfigure: node-2 restarts with 32 partitions configured, while the cluster has 64. It halts before doing
# any work, and is removed. With the correct count it returns and copies its partitions.
format: 1
name: fault-reconfigure
extends: base.yaml
timeline:
  - { label: mistaken, at: 5s, reconfigure: { target: node-2, partitions: 32 } }
  - { label: halted, when: { halted: node-2 } }
  - { label: gone, when: { removed: node-2 } }
  - { label: corrected, reconfigure: { target: node-2, partitions: 64 } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-10, via: node-2, direct: true }, expect: value }
check: [acknowledged-writes-survive, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-state-machine-safety, replicas-converge]
expect:
  metrics: { members-removed: { equals: 1 }, repairs-completed: { at-least: 64 } }
