# yaml-language-server: $schema=../../schema.json
# Each process in turn, including the stream leader, is killed.
# Documented: three replicas "can tolerate the loss of one server servicing the stream"
# (https://github.com/nats-io/nats.docs/blob/3610f73/nats-concepts/jetstream/README.md).
# Seen: every acknowledged message survives.
format: 1
extends: one-power.yaml
timeline:
  - { label: first, crash: { target: node-1, of: process } }
  - { label: second, crash: { target: node-2, of: process } }
  - { label: third, crash: { target: node-3, of: process } }
