# yaml-language-server: $schema=../schema.json
# Node-4 joins a cluster that compacts its log at once. The map that makes it an owner arrives in a snapshot,
# so it sees no change and no hook fires. A mechanism that copies only in the hook never gives it the data.
format: 1
name: case-hooks-lost
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
raft: { snapshot-entries: 2, trailing-entries: 0 }
timeline:
  - { label: grow, at: 5s, restart: node-4 }
  - { label: joined, when: { joined: node-4 } }
  - { label: read-4, at: 40s, read: { keys: key-1..key-40, via: node-4, direct: true, clients: 4 } }
expect: { metrics: { hooks-fired: 0 } }
