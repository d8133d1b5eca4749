# yaml-language-server: $schema=../schema.json
# Node-3 keeps its data and loses its identity and Raft log. It joins as a new incarnation with stale data.
format: 1
name: case-wiped-consensus
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: delete, delete: { keys: key-21..key-30, clients: 4 } }
  - { label: restart, after: 2s, restart: { target: node-3, wipe: consensus } }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, no-stale-read-after-repair, replicas-converge]
