# yaml-language-server: $schema=../../schema.json
# A server crashes, misses 50 messages of a classic queue, and returns. What does it answer?
# Documented: queues "by default reside on one node, though they are visible and reachable from all nodes"
# (https://github.com/rabbitmq/rabbitmq-website/blob/00753bc/site/clustering.md).
# Seen: the server that hosts the queue serves the reads, so nothing is missing.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: T0, at: 45s, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: T3, after: 3s, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 3s, restart: node-3 }
  - { label: T5, after: 20s, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect:
  violates: []
