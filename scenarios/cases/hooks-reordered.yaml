# yaml-language-server: $schema=../schema.json
# Node-4 joins, and its hook copies from all former owners. Node-3 has missed writes in an undetected cut, and
# its copy arrives last over a slow link. If copies overwrite each other in order of arrival, node-4 ends with
# the old values.
format: 1
name: case-hooks-reordered
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
timeline:
  - { label: cut, at: 5s, isolate: node-3, for: 1500ms }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4, via: node-2 } }
  - { label: slow, at: 10s, slow-link: { extra: 100ms, from: node-3, to: node-4, one-way: true }, for: 20s }
  - { label: grow, at: 11s, restart: node-4 }
  - { label: joined, when: { joined: node-4 } }
  - { label: read-4, at: 40s, read: { keys: key-1..key-40, via: node-4, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-stale-read-after-repair]
