# yaml-language-server: $schema=../schema.json
# Node-6 joins and takes over partitions while node-3 returns, so node-3's sources lose partitions during the
# copy.
format: 1
name: case-source-migrating
extends: base.yaml
cluster: { nodes: 6, founders: 5 }
network: { latency-by-purpose: { repair: { constant: 150ms } } }
fetch: { in-flight: 1 }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: restart, after: 1s, restart: node-3 }
  - { label: grow, restart: node-6 }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: read-6, read: { keys: key-1..key-40, via: node-6, direct: true, clients: 4 } }
