# yaml-language-server: $schema=../schema.json
# Node-2 returns on an empty disk. While it is being filled, node-3 returns after missing writes. It must not
# conclude from the empty source that there is no data.
format: 1
name: case-source-empty
extends: base.yaml
network: { latency-by-purpose: { repair: { constant: 200ms } } }
fetch: { in-flight: 1 }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: restart, after: 1s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: wipe, restart: { target: node-2, wipe: data } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: read-2, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
