# yaml-language-server: $schema=../schema.json
# Corrupt tail: a power loss leaves garbage at the end of node-2's files. A crash cannot tear files that are
# replaced atomically, so the node halts on startup and names the file. It returns on an empty disk.
format: 1
name: fault-corrupt-tail
extends: base.yaml
timeline:
  - { label: tail, at: 5s, corrupt-tail: { target: node-2, bytes: 16B } }
  - { label: cycle, restart: node-2 }
  - { label: halted, when: { removed: node-2 } }
  - { label: wiped, restart: { target: node-2, wipe: true } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-10, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 } }
