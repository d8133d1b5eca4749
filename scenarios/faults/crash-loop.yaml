# yaml-language-server: $schema=../schema.json
# Crash loop: node-2 dies every three seconds for half a minute. Each time it returns as the same incarnation,
# before three health checks have failed, and repairs any missed writes.
format: 1
name: fault-crash-loop
extends: base.yaml
timeline:
  - { label: loop, at: 5s, crash-loop: { target: node-2, down: 1s, up: 2s }, for: 30s }
  - { label: more, write: { keys: key-11..key-20, via: node-1 } }
  - { label: over, when: { ended: loop } }
  - { label: repaired, when: { quiet: 3s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
expect:
  metrics: { members-removed: { equals: 0 }, repairs-completed: { at-least: 200 } }
