# yaml-language-server: $schema=../schema.json
# Slow CPU: the leader takes 100 ms for each event. Its heartbeats are late, it is deposed, and writes
# continue without it.
format: 1
name: fault-slow-cpu
extends: base.yaml
timeline:
  - { label: slow, at: 5s, slow-cpu: { target: leader, service: 100ms }, for: 10s }
  - { label: more, write: { keys: key-11..key-20 } }
  - { label: fast, when: { ended: slow } }
expect:
  metrics: { elections: { at-least: 2 } }
