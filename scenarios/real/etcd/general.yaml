# yaml-language-server: $schema=../../schema.json
# Random faults while clients read and write at all members.
# Documented: every completed operation is durable, and reads and writes are linearizable
# (https://github.com/etcd-io/website/blob/56eafd1/content/en/docs/v3.4/learning/api_guarantees.md).
# Seen: no acknowledged write is lost.
format: 1
extends: all-power.yaml
client: { try-timeout: 1s, timeout: 1s }
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 3s, workload: { keys: key-1..key-5, for: 15s, clients: 2, think: { pick: [30ms..150ms, 100ms..500ms] } } }
  - { label: look, read: { keys: key-1..key-5 } }
nemesis:
  from: 4s
  until: 17s
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions, delays, slow-disks]
