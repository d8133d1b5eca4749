# yaml-language-server: $schema=../schema.json
# Wall clocks are seconds apart. Clients write keys through the fast node and then the slow one, and use the
# slow one to overwrite values that they have read. Hybrid logical clocks advance past every timestamp that a
# client has seen, so its later write wins everywhere.
format: 1
name: case-session-write-order
extends: base.yaml
versions: hlc
timeline:
  - { label: fast, at: 5s, clock-offset: { target: node-1, by: +300ms } }
  - { label: slow, clock-offset: { target: node-2, by: -3s } }
  - { label: first, write: { keys: key-1..key-12, via: node-1, clients: 4 } }
  - { label: second, write: { keys: key-1..key-12, via: node-2, clients: 4 } }
  - { label: others, write: { keys: key-13..key-24, via: node-1 } }
  - { label: see, read: { keys: key-13..key-24, via: node-2, clients: 4 }, expect: value }
  - { label: answer, write: { keys: key-13..key-24, via: node-2, clients: 4 } }
  - { label: ask, at: 20s, read: { keys: key-1..key-24, clients: 4 } }
check: [acknowledged-writes-survive, monotonic-writes, read-your-writes, replicas-converge, writes-follow-reads]
