# yaml-language-server: $schema=../schema.json
# While node-3 is down, keys are deleted and rewritten. It must end with the new values; neither its old
# values nor the tombstones may win.
format: 1
name: case-recreate-while-down
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: delete, delete: { keys: key-1..key-20, clients: 4 } }
  - { label: recreate, after: 1s, write: { keys: key-1..key-20, clients: 4 } }
  - { label: restart, after: 2s, restart: node-3 }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, no-stale-read-after-repair, replicas-converge]
