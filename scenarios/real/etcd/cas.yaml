# yaml-language-server: $schema=../../schema.json
# Reads, writes and compare-and-set, while two members in turn are partitioned off. Each `cas` is
# a transaction of etcd.
# Seen: the history is linearizable.
format: 1
extends: all-power.yaml
cluster:
  clients: 3
  system:
    functions:
      cas:
        request: >-
          grpc :2379 etcdserverpb.KV/Txn {
          "compare": [{"key": {key}, "target": "VALUE", "value": {old}}],
          "success": [{"request_put": {"key": {key}, "value": {new}}}]}
        false-if: /succeeded = false
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - { label: load, at: 3s, workload: { model: cas-register, for: 5s, clients: 3, sticky: true, think: 20ms..80ms }, background: true }
  - { label: first, at: 3500ms, partition: [[node-1, client-1], [node-2, node-3, client-2, client-3]], for: 2s }
  - { label: second, at: 6s, partition: [[node-2, client-2], [node-1, node-3, client-1, client-3]], for: 2s }
check: [linearizable]
