# yaml-language-server: $schema=../schema.json
# Misdirected write: node-2's writes to its store land on older bytes of other files. This goes unnoticed
# until it restarts. Each frame records its file and offset, so the node halts instead of serving the data,
# and returns on an empty disk.
format: 1
name: fault-misdirected-write
extends: base.yaml
timeline:
  - { label: astray, at: 5s, misdirected-write: { target: node-2, file: store } }
  - { label: more, write: { keys: key-11..key-20, level: all }, expect: ok }
  - { label: cycle, restart: node-2 }
  - { label: halted, when: { removed: node-2 } }
  - { label: well, end: astray }
  - { label: wiped, restart: { target: node-2, wipe: true } }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 1 }, lost-writes: { equals: 0 } }
