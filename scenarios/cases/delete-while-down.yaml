# yaml-language-server: $schema=../schema.json
# Half of the keys are deleted while node-3 is down. Its old data must not bring them back on any node.
format: 1
name: case-delete-while-down
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: delete, delete: { keys: key-1..key-20, clients: 4 } }
  - { label: restart, after: 2s, restart: node-3 }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, no-stale-read-after-repair, replicas-converge]
