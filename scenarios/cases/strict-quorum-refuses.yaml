# yaml-language-server: $schema=../schema.json
# A partition with a strict quorum: no write is acknowledged while the owners are unreachable, and no
# acknowledged write is lost.
format: 1
extends: sloppy-quorum-keeps.yaml
coordinator: { sloppy: false }
timeline:
  - { label: change, remove: true }
  - { label: healed, remove: true }
  - { label: look, remove: true }
  - { label: change, after: 1s, overwrite: { keys: key-1..key-10, via: node-5 } }
  - { label: look, after: 30s, read: { keys: key-1..key-10 }, expect: value }
expect:
  metrics:
    abandoned-operations: { at-least: 1 }
    hints-stored: { at-least: 0 }
    hints-delivered: { at-least: 0 }
