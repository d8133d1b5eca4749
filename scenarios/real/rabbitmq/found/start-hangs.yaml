# yaml-language-server: $schema=../../../schema.json
# A server restarts while another one is isolated, and hangs during startup. Reduced from seed 9 of
# general.yaml.
# Reported: startup can hang with Erlang 25.1 and later
# (https://github.com/rabbitmq/rabbitmq-server/issues/6034).
# Seen: node-2 logs "Global hang workaround", and has not opened its port two minutes later.
format: 1
seed: 9
extends: ../all-power.yaml
cluster:
  system: { listens-within: 150s }
timeline:
  - { label: queue, remove: true }
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: cut, at: 56339ms, partition: [[node-3], [node-1, node-2]], for: 7146ms }
  - { label: fault, at: 56796ms, crash: node-2, for: 505ms }
  - { label: later, at: 210s }
check: [programs-behave]
expect:
  violates: [programs-behave]
