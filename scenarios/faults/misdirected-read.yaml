# yaml-language-server: $schema=../schema.json
# Misdirected read: node-2 restarts, and its disk returns bytes from other files. The node detects that and
# halts. The stored data is intact, so once reads are correct again it restarts with all its data.
format: 1
name: fault-misdirected-read
extends: base.yaml
timeline:
  - { label: astray, at: 5s, misdirected-read: node-2 }
  - { label: cycle, restart: node-2 }
  - { label: halted, when: { removed: node-2 } }
  - { label: well, end: astray }
  - { label: restart, restart: node-2 }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-10, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 } }
