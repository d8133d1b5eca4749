# yaml-language-server: $schema=../../schema.json
# Each member in turn, including the leader, is partitioned off together with a client.
# Documented: the majority side keeps or elects a leader, and the minority side is unavailable; 'there is no
# "split-brain" in etcd'
# (https://github.com/etcd-io/website/blob/632df49/content/en/docs/v3.4/op-guide/failures.md).
# Seen: an isolated member does not answer, and the history of both sides is linearizable.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 3s, workload: { keys: key-1..key-5, for: 13s, clients: 2, think: 20ms..50ms }, background: true }
  - { label: first, at: { pick: 3500ms..4500ms }, partition: [[node-1, client-1], [node-2, node-3, client-2]], for: 3s }
  - { label: second, at: 8s, partition: [[node-2, client-1], [node-1, node-3, client-2]], for: 3s }
  - { label: third, at: 12s, partition: [[node-3, client-1], [node-1, node-2, client-2]], for: 3s }
  - { label: look, at: 20s, read: { keys: key-1..key-5 } }
