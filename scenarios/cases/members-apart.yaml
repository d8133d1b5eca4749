# yaml-language-server: $schema=../schema.json
# Node-3 is cut off permanently, and the run does not exclude it from the checks. Node-4 joins, but node-3
# keeps the old member list.
format: 1
name: case-members-apart
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
membership: { failures: 1000 }
limits: { heal: false }
timeline:
  - { label: cut, at: 5s, isolate: node-3 }
  - { label: join, after: 2s, restart: node-4 }
  - { label: joined, when: { joined: node-4 } }
  - { label: ask, at: 30s, read: { keys: key-1..key-40, clients: 4 } }
check: [membership-agrees]
expect: { violates: [membership-agrees] }
