# yaml-language-server: $schema=../../schema.json
# Each machine in turn, including the stream leader's, loses power.
# Documented: three replicas "can tolerate the loss of one server servicing the stream"
# (https://github.com/nats-io/nats.docs/blob/3610f73/nats-concepts/jetstream/README.md).
# Seen: every acknowledged message survives.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 45s, write: { keys: key-1..key-150, every: 300ms }, background: true }
  - { label: first, at: { pick: 46s..48s }, crash: node-1, for: 5s }
  - { label: second, at: 63s, crash: node-2, for: 5s }
  - { label: third, at: 80s, crash: node-3, for: 5s }
  - { label: await, at: 100s, write: { key: await-3, via: node-1 } }
  - { label: look, when: { logged: "cluster is stable" }, read: { keys: key-1..key-150 } }
expect:
  violates: []
