# yaml-language-server: $schema=../schema.json
# Disk full: the first write without space fails. node-2 halts, because it no longer knows the contents of its
# disk. Once there is space, it restarts with its data.
format: 1
name: fault-disk-full
extends: base.yaml
timeline:
  - { label: full, at: 5s, disk-full: { target: node-2, free: 64B } }
  - { label: more, write: { keys: key-11..key-20 }, background: true }
  - { label: halted, when: { crashed: node-2 } }
  - { label: gone, when: { removed: node-2 } }
  - { label: room, end: full }
  - { label: restart, restart: node-2 }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 } }
