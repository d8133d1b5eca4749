# yaml-language-server: $schema=../schema.json
# Counters are incremented while node-3 is down, and on both sides while it is cut off. In the end, every copy
# and every read counts each increment once. A copy that overwrites loses the increments that only node-3 had.
format: 1
name: case-counters-apart
extends: base.yaml
versions: hlc
conflict: counter
sync: { merkle: { period: 5s } }
timeline:
  - { label: before, remove: true }
  - { label: anew, remove: true }
  - { label: up, increment: { keys: key-1..key-12, by: 5, clients: 4 } }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: missed, increment: { keys: key-1..key-12, by: 2, clients: 4 } }
  - { label: restart, at: 12s, restart: node-3 }
  - { label: cut, at: 20s, partition: { groups: [[node-3], [node-1, node-2]] }, for: 8s }
  - { label: side-a, increment: { keys: key-1..key-12, by: -3, via: node-1, clients: 2 }, background: true }
  - { label: side-b, increment: { keys: key-1..key-12, by: 7, via: node-3, level: one, clients: 2 } }
  - { label: joined, when: { joined: node-3 } }
  - { label: ask, at: 50s, read: { keys: key-1..key-12, level: all, clients: 4 }, expect: value }
  - { label: read-3, read: { keys: key-1..key-12, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, counters-add-up, replicas-converge]
