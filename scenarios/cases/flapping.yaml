# yaml-language-server: $schema=../schema.json
# Node-3's links fail repeatedly for about the detection time. Sometimes it is removed, and sometimes it
# returns first, having missed writes undetected.
format: 1
name: case-flapping
extends: base.yaml
timeline:
  - { label: loose, at: 5s, flap: { period: 5s, share: 55%, from: node-3 }, for: 30s }
  - { label: during, overwrite: { keys: [key-1..key-40, key-1..key-40], clients: 4, every: 500ms } }
  - { label: fixed, when: { ended: loose } }
  - { label: read-3, at: 50s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
