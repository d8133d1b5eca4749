# yaml-language-server: $schema=../schema.json
# A node joins clusters of different sizes. Does the data that it fetches shrink with its share of the keys?

# rejoin compare scenarios/compare/growing.yaml --sync hook-copy,rejoin-sync,merkle --vary cluster.founders=3,4,6,8,12
format: 1
extends: base.yaml
# The joining node is numbered after the largest cluster, so it has the same name in all of them. The nodes in
# between never start.
cluster: { nodes: 13, founders: 4, partitions: 64 }
timeline:
  - { label: joins, at: 20s, restart: node-13 }
  - { label: member, when: { joined: node-13 }, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-50, clients: 4 } }
expect: { vacuous: [no-stale-read-after-repair] }
