# yaml-language-server: $schema=../schema.json
# Pause: node-2 freezes for half a minute, as in a long garbage collection, and is removed. When it resumes,
# it learns of that and rejoins.
format: 1
name: fault-pause
extends: base.yaml
timeline:
  - { label: pause, at: 5s, pause: node-2, for: 30s }
  - { label: gone, when: { removed: node-2 } }
  - { label: more, write: { keys: key-11..key-20, via: node-1 } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 }, repairs-completed: { at-least: 64 } }
