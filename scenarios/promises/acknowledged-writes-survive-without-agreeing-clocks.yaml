# yaml-language-server: $schema=../schema.json
# Wall clocks are seconds apart. Node-3 is cut off while keys are written through the fast node, and receives
# the later overwrites through the slow one. Then it is power-cycled. Its repair prefers the earlier writes,
# as all replicas do, so the later ones are lost.
format: 1
name: promise-acknowledged-writes-survive-without-agreeing-clocks
extends: base.yaml
timeline:
  - { label: before, write: { keys: key-1..key-20, clients: 4 } }
  - { label: fast, at: 8s, clock-offset: { target: node-1, by: +300ms } }
  - { label: slow, clock-offset: { target: node-2, by: -3s } }
  - { label: cut-3, isolate: node-3, for: 1s }
  - { label: first, overwrite: { keys: key-1..key-20, via: node-1, clients: 4 } }
  - { label: second, at: 9500ms, overwrite: { keys: key-1..key-20, via: node-2, clients: 4 } }
  - { label: cycle-3, at: 11s, restart: node-3 }
  - { label: read-3, at: 18s, read: { keys: key-1..key-20, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
