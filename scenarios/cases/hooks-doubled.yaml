# yaml-language-server: $schema=../schema.json
# A hook runs on a node that already has the data, because its role changed: node-1 dies, and the second owner
# becomes the primary. One source has missed writes in an undetected cut. A copy that overwrites blindly loses
# those acknowledged writes.
format: 1
name: case-hooks-doubled
extends: base.yaml
cluster: { nodes: 3, hooks-on-role-change: true }
timeline:
  - { label: cut, at: 5s, isolate: node-3, for: 1500ms }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4, via: node-2 } }
  - { label: crash, at: 10s, crash: node-1 }
  - { label: removed, when: { removed: node-1 } }
  - { label: doubled, when: { hook-fired: node-2 } }
  - { label: read-2, at: 40s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-stale-read-after-repair]
