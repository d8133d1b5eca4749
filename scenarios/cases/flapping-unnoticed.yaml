# yaml-language-server: $schema=../schema.json
# Node-3's links fail repeatedly, too briefly to be detected. It misses writes but is never removed, so no
# return triggers a repair.
format: 1
name: case-flapping-unnoticed
extends: base.yaml
timeline:
  - { label: loose, at: 5s, flap: { period: 5s, share: 35%, from: node-3 }, for: 30s }
  - { label: during, overwrite: { keys: [key-1..key-40, key-1..key-40], clients: 4, every: 500ms } }
  - { label: fixed, when: { ended: loose } }
  - { label: read-3, at: 50s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [replicas-converge], metrics: { members-removed: 0 } }
