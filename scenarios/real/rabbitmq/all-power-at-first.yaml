# yaml-language-server: $schema=../../schema.json
# The machine of a new server loses power within seconds of its first start.
# Reported after hard power-offs: the file `feature_flags` is corrupt
# (https://github.com/rabbitmq/rabbitmq-server/issues/4881).
# Seen: the file is empty, and the server fails to restart (`case_clause,{ok,[]}`).
format: 1
extends: all-power.yaml
cluster: { nodes: 1 }
timeline:
  - { label: queue, remove: true }
  - { label: load, at: 10s }
  - { label: fault, at: { pick: 10200ms..10600ms } }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: look, at: 30s, read: { keys: key-1..key-100, via: node-1 } }
check: [programs-behave]
expect:
  violates: [programs-behave]
