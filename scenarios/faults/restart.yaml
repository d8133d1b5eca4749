# yaml-language-server: $schema=../schema.json
# Restart: a crashed node starts with its synced data, is admitted as a new incarnation, and catches up.
format: 1
name: fault-restart
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-2 }
  - { label: gone, when: { removed: node-2 } }
  - { label: more, write: { keys: key-11..key-20 } }
  - { label: restart, restart: node-2 }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 }, repairs-completed: { at-least: 1 } }
