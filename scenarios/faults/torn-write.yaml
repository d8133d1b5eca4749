# yaml-language-server: $schema=../schema.json
# Torn write: a power loss keeps arbitrary sectors of node-2's unsynced data, the last one with garbage. The
# node detects the torn tail, truncates it and reports that. No acknowledged data is lost.
format: 1
name: fault-torn-write
extends: base.yaml
timeline:
  - { label: tears, at: 5s, torn-write: node-2 }
  - { label: more, write: { keys: key-11..key-20, level: all }, expect: ok }
  - { label: cycle, restart: node-2 }
  - { label: kept, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { rejected-messages: { at-least: 1 }, members-removed: { equals: 0 } }
