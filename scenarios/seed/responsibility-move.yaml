# yaml-language-server: $schema=../schema.json
# Responsibilities when partitions move: the coordinator changes the map and notifies the application, which
# copies the data in the hook.
format: 1
extends: ../base.yaml
cluster: { nodes: 4 }
sync: hook-copy
timeline:
  - { label: T4, remove: true }
  - { label: T5, remove: true }
  - { label: M5, when: { quiet: 5s }, read: { key: key-25, via: node-4, direct: true }, expect: value }
