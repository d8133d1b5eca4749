# yaml-language-server: $schema=../schema.json
# Partition: node-3 is cut off from the others but keeps running. It is removed, learns of that when the
# partition heals, and rejoins.
format: 1
name: fault-partition
extends: base.yaml
timeline:
  - { label: cut, at: 5s, partition: [[node-1, node-2], [node-3]] }
  - { label: gone, when: { removed: node-3 } }
  - { label: more, write: { keys: key-11..key-20, via: node-1 } }
  - { label: heal, heal: {} }
  - { label: back, when: { joined: node-3 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-3, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 }, dropped-messages: { at-least: 50 } }
