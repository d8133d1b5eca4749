# yaml-language-server: $schema=../../schema.json
# An etcd member crashes, misses 50 writes and returns. What does it answer?
# Documented: a read returns a value at least as recent as what was acknowledged before it began
# (https://github.com/etcd-io/website/blob/56eafd1/content/en/docs/v3.4/learning/api_guarantees.md).
# Seen: it is ready within 100 ms of restarting, and has the missed writes.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: T0, at: 10s, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, after: 1s, crash: node-3 }
  # If node-3 was the leader, the others need up to two seconds to elect a new one.
  - { label: T3, after: 5s, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 3s, restart: node-3 }
  - { label: serving, when: { logged: "ready to serve client requests" }, wait: true }
  - { label: T5, after: 300ms, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
