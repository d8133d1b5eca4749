# yaml-language-server: $schema=../schema.json
# Node-2 has missed writes in an undetected cut. Node-3, which has them, loses its disk, so its choice of
# source decides whether it gets them back. Only a periodic comparison repairs node-2.
format: 1
name: case-source-stale
extends: base.yaml
timeline:
  - { label: cut, at: 5s, isolate: node-2, for: 1500ms }
  - { label: missed, overwrite: { keys: key-1..key-20, clients: 4, via: node-3 } }
  - { label: wipe, at: 10s, restart: { target: node-3, wipe: true } }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [replicas-converge] }
