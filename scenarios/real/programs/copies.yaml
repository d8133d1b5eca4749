# yaml-language-server: $schema=../../schema.json
# Checks that a server answers, keeps acknowledged writes through a power failure, and replicates them.
format: 1
extends: keeps.yaml
cluster:
  nodes: 3
timeline:
  - { label: copies, after: 100ms, read: { keys: key-1..key-5, via: node-2 }, expect: value }
