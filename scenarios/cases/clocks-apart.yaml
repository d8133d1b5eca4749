# yaml-language-server: $schema=../schema.json
# Wall clocks are seconds apart. A key is written through the fast node and then, after the acknowledgement,
# through the slow one. The later write loses to the earlier one, and no repair can fix that.
format: 1
name: case-clocks-apart
extends: base.yaml
timeline:
  - { label: fast, at: 5s, clock-offset: { target: node-1, by: +300ms } }
  - { label: slow, clock-offset: { target: node-2, by: -3s } }
  - { label: first, write: { keys: key-1..key-10, via: node-1 } }
  - { label: second, write: { keys: key-1..key-10, via: node-2 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [acknowledged-writes-survive, replicas-converge] }
