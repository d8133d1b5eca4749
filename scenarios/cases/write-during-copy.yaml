# yaml-language-server: $schema=../schema.json
# Clients write to a new owner while its data is still being copied, and then the older copy arrives. The
# newer write must survive.
format: 1
name: case-write-during-copy
extends: base.yaml
fetch: { in-flight: 8 }
network: { latency-by-purpose: { repair: { constant: 150ms } } }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: restart, after: 2s, restart: node-3 }
  - { label: race, when: { joined: node-3 }, overwrite: { keys: key-1..key-40, level: all, clients: 4, every: 50ms } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
