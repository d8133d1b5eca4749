# yaml-language-server: $schema=../../schema.json
# Each server in turn, including the leader, is partitioned off together with a client.
# Documented: reads "are *not linearizable* since they can return potentially stale data"
# (https://github.com/apache/zookeeper/blob/3e52521/zookeeper-docs/src/main/resources/markdown/zookeeperInternals.md).
# Seen: for ten seconds, an isolated server returns values that the majority has overwritten.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 5s, workload: { keys: key-1..key-5, for: 60s, clients: 2, think: 50ms..200ms }, background: true }
  - { label: first, at: { pick: 6s..8s }, partition: [[node-1, client-1], [node-2, node-3, client-2]], for: 14s }
  - { label: second, at: 27s, partition: [[node-2, client-1], [node-1, node-3, client-2]], for: 14s }
  - { label: third, at: 47s, partition: [[node-3, client-1], [node-1, node-2, client-2]], for: 14s }
  - { label: look, at: 100s, read: { keys: key-1..key-5 } }
expect:
  violates: [linearizable]
