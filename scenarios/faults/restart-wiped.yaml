# yaml-language-server: $schema=../schema.json
# Restart on an empty disk: the node has lost its identity, votes and data. It joins through its seeds as a
# new incarnation and copies everything.
format: 1
name: fault-restart-wiped
extends: base.yaml
timeline:
  - { label: restart, at: 5s, restart: { target: node-2, wipe: true } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-10, via: node-2, direct: true }, expect: value }
expect:
  metrics: { repairs-completed: { at-least: 64 } }
