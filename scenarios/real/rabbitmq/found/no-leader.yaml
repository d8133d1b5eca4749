# yaml-language-server: $schema=../../../schema.json
# The leader of a quorum queue is isolated, and a voter crashes during the election. Reduced from seed 169 of
# general.yaml.
# Reported: the election can fail even though a majority is alive (https://github.com/rabbitmq/ra/issues/439).
# Seen: node-2 campaigns repeatedly, and node-1 denies its vote because its own log is longer. There is still
# no leader a minute after the partition.
format: 1
extends: ../all-power-quorum.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 50s, write: { keys: key-1..key-2, via: node-1, every: 1s }, background: true }
  - { label: cut, at: 50500ms, partition: [[node-1], [node-2, node-3]], for: 15s }
  - { label: fault, when: { logged: granting vote }, crash: node-3 }
  - { label: look, at: 140s, read: { key: key-1, via: node-1 } }
check: [last-reads-answered]
expect:
  violates: [last-reads-answered]
