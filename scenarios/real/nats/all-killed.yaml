# yaml-language-server: $schema=../../schema.json
# All processes of the cluster are killed at once and restarted.
# Documented: writes are handed to the operating system before they are acknowledged, so only an operating
# system failure loses them
# (https://github.com/nats-io/nats.docs/blob/3610f73/nats-concepts/jetstream/README.md).
# Seen: every acknowledged message survives.
format: 1
extends: all-power.yaml
timeline:
  - { label: fault, crash: { target: nodes, of: process } }
expect:
  violates: []
