# yaml-language-server: $schema=../schema.json
# Node-2's wall clock is set back by a minute. Until it catches up, overwrites through node-2 are acknowledged
# and lost.
format: 1
name: case-clock-jump-back
extends: base.yaml
timeline:
  - { label: jump, at: 5s, clock-step: { target: node-2, by: -1m } }
  - { label: second, write: { keys: key-1..key-10, via: node-2 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [acknowledged-writes-survive, replicas-converge] }
# core: `rejoin list scenarios` shows this file by default.
