# yaml-language-server: $schema=../schema.json
# Node-3 is down for half of the grace period while half of the keys are deleted. It receives the tombstones
# on its return, and all three nodes collect them when they expire.
format: 1
name: case-tombstones-grace-below
extends: base.yaml
tombstones: { rule: grace, grace: 20s }
sync: { merkle: { period: 5s } }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: delete, delete: { keys: key-1..key-20, clients: 4 } }
  - { label: restart, at: 15s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 100s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, no-resurrection, replicas-converge]
expect:
  metrics:
    tombstones-collected: { at-least: 60 } # 20 keys on three nodes
    resurrections: 0
