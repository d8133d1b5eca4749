# yaml-language-server: $schema=../schema.json
# A sloppy quorum loses acknowledged writes, although no owner fails. Unlike in `sloppy-quorum-keeps`,
# both holders of the hints fail permanently before delivering them.
format: 1
extends: sloppy-quorum-keeps.yaml
timeline:
  - { label: healed, remove: true }
  - { label: look, remove: true }
  - { label: lost, after: 1s, crash: [node-5, node-1] }
  - { label: healed, when: { ended: split } }
  - { label: look, after: 15s, read: { keys: key-1..key-10, via: node-2 }, expect: value }
expect:
  violates: [acknowledged-writes-survive, no-stale-read, replicas-converge]
  metrics:
    hints-stored: { at-least: 20 }
    hints-delivered: { at-least: 0, at-most: 0 }
# core: `rejoin list scenarios` shows this file by default.
