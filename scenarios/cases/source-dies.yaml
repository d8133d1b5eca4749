# yaml-language-server: $schema=../schema.json
# Node-3 returns, and one of its two sources is down for a second during the copy.
format: 1
name: case-source-dies
extends: base.yaml
fetch: { in-flight: 1 }
network: { latency-by-purpose: { repair: { constant: 100ms } } }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: restart, after: 1s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: midway, after: 500ms, crash: node-1, for: 1s }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
