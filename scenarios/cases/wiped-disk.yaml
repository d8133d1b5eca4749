# yaml-language-server: $schema=../schema.json
# Node-3 returns with the same id and an empty disk. It is a new incarnation, and has no data until it has
# copied everything.
format: 1
name: case-wiped-disk
extends: base.yaml
timeline:
  - { label: wipe, at: 5s, restart: { target: node-3, wipe: true } }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
# core: `rejoin list scenarios` shows this file by default.
