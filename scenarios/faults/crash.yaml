# yaml-language-server: $schema=../schema.json
# Crash: a process is killed. After three failed health checks the leader removes it, and its partitions
# continue with two copies.
format: 1
name: fault-crash
extends: base.yaml
timeline:
  - { label: crash, at: 5s, crash: node-2 }
  - { label: gone, when: { removed: node-2 } }
  - { label: more, write: { keys: key-11..key-20 } }
expect:
  metrics: { members-removed: { equals: 1 }, min-copies: { at-most: 2 } }
