# yaml-language-server: $schema=../../schema.json
# A server crashes, misses 50 messages and returns. What does it answer?
# Documented: "More consistent results can be achieved by sending get requests to the stream leader", as
# `ask.py` does (https://github.com/nats-io/nats.docs/blob/3610f73/nats-concepts/jetstream/README.md).
# Seen: the leader serves the reads, so nothing is missing.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: await-start, at: 1s, write: { key: await-3, via: node-1 } }
  - { label: T0, when: { logged: "cluster is stable" }, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, after: 1s, crash: node-3 }
  - { label: await-two, after: 1s, write: { key: await-2, via: node-1 } }
  - { label: T3, when: { logged: "cluster is stable" }, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 3s, restart: node-3 }
  - { label: await-return, after: 1s, write: { key: await-3, via: node-1 } }
  - { label: T5, when: { logged: "cluster is stable" }, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect:
  violates: []
