# yaml-language-server: $schema=../schema.json
# Node-3 loses its data and keeps its identity and Raft log. To the others, this looks like an outage of one
# second.
format: 1
name: case-wiped-data
extends: base.yaml
timeline:
  - { label: wipe, at: 5s, restart: { target: node-3, wipe: data } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
