# yaml-language-server: $schema=../schema.json
# Node-3 dies and is removed, and the others delete keys without keeping tombstones. It returns with the
# values, finds nothing newer, reports itself repaired, and serves the deleted keys.
format: 1
name: promise-no-stale-read-after-repair-without-tombstones
extends: base.yaml
tombstones: { rule: none }
timeline:
  - { label: crash-3, at: 4s, crash: node-3 }
  - { label: forget, delete: { keys: key-1..key-20, clients: 4 } }
  - { label: removed, when: { removed: node-3 } }
  - { label: return-3, after: 1s, restart: node-3 }
  - { label: read-3, after: 10s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 }, expect: value }
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
