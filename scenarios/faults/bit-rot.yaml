# yaml-language-server: $schema=../schema.json
# Bit rot: eight bits of node-2's Raft log and snapshot flip. On restart its synced data fails the checksum,
# so it cannot know how it voted. It halts and is removed. On an empty disk it returns as a new incarnation
# and copies everything.
format: 1
name: fault-bit-rot
extends: base.yaml
timeline:
  - { label: rot, at: 5s, bit-rot: { target: node-2, bits: 8, file: raft } }
  - { label: cycle, restart: node-2 }
  - { label: halted, when: { removed: node-2 } }
  - { label: wiped, restart: { target: node-2, wipe: true } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-10, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 } }
