# yaml-language-server: $schema=../../schema.json
# Checks that a server answers and keeps acknowledged writes through a power failure.
format: 1
extends: answers.yaml
timeline:
  - { label: no-power, after: 1ms, crash: nodes, for: 1s }
  - { label: keeps, after: 15s, read: { keys: key-1..key-5, via: node-1 }, expect: value }
