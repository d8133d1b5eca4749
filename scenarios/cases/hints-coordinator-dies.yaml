# yaml-language-server: $schema=../schema.json
# Hints kept in memory are lost in a crash: both other nodes restart before node-3 returns.
format: 1
extends: hints-short-outage.yaml
sync: { hinted-handoff: { durable: false } }
timeline:
  - { label: back, remove: true }
  - { label: look, remove: true }
  - { label: power-1, after: 5s, restart: node-1 }
  - { label: power-2, after: 5s, restart: node-2 }
  - { label: back, after: 5s, restart: node-3 }
  - { label: look, after: 15s, read: { keys: key-1..key-20, via: node-3, direct: true }, expect: value }
expect:
  violates: [no-stale-read, replicas-converge]
  metrics:
    hints-stored: { at-least: 30 }
    hints-delivered: { at-least: 0, at-most: 0 }
    stale-reads: { equals: 20 }
