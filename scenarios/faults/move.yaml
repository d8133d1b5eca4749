# yaml-language-server: $schema=../schema.json
# Move: node-2 restarts at a new address and announces it. The leader updates the configuration and the member
# list, and hosts that try the old address ask the other nodes. No member is removed.
format: 1
name: fault-move
extends: base.yaml
timeline:
  - { label: move, at: 5s, move: node-2 }
  - { label: more, write: { keys: key-11..key-20, via: node-2 } }
  - { label: there, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 0 }, dropped-messages: { at-least: 1 }, repairs-completed: { at-least: 64 } }
