# yaml-language-server: $schema=../schema.json
# Node-4 tries to join a cluster with 16 partitions while configured for 8, then for 17. The member node-3
# restarts configured for 32. Each halts as soon as it learns the real count, and the others continue. With
# 16, both join.
format: 1
name: case-partition-count
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
timeline:
  - { label: too-few, at: 5s, reconfigure: { target: node-4, partitions: 8 } }
  - { label: refuses-8, when: { halted: node-4 } }
  - { label: too-many, reconfigure: { target: node-4, partitions: 17 } }
  - { label: refuses-17, when: { halted: node-4 } }
  - { label: member, after: 5s, reconfigure: { target: node-3, partitions: 32 } }
  - { label: refuses-32, when: { halted: node-3 } }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-20, clients: 4 }, expect: ok }
  - { label: right-4, reconfigure: { target: node-4, partitions: 16 } }
  - { label: joined-4, when: { joined: node-4 } }
  - { label: right-3, after: 2s, reconfigure: { target: node-3, partitions: 16 } }
  - { label: joined-3, when: { joined: node-3 } }
  - { label: read-3, after: 10s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, via: node-4, clients: 4 }, expect: value }
check: [acknowledged-writes-survive, membership-agrees, merge-never-regresses, no-stale-read-after-repair, one-map-an-epoch, replicas-converge]
expect:
  metrics: { members-removed: { equals: 2 }, maps-applied: { at-least: 5 } } # node-4 and node-3, once each
