# yaml-language-server: $schema=../../schema.json
# All machines of an etcd cluster lose power while a client writes.
# Documented: "Any completed operations are durable"
# (https://github.com/etcd-io/website/blob/56eafd1/content/en/docs/v3.4/learning/api_guarantees.md).
# Seen: every acknowledged write survives.
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: >-
      etcd --name {node} --data-dir {data}/etcd
      --listen-client-urls http://{address}:2379 --advertise-client-urls http://{address}:2379
      --listen-peer-urls http://{address}:2380 --initial-advertise-peer-urls http://{address}:2380
      --initial-cluster {peers|{node}=http://{address}:2380}
    ready: "GET :2379/health"
    proto: kv.proto
    read: { request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}}', output: /kvs/0/value }
    direct-read:
      request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
      output: /kvs/0/value
    write: 'grpc :2379 etcdserverpb.KV/Put {"key": {key}, "value": {value}}'
    remove: 'grpc :2379 etcdserverpb.KV/DeleteRange {"key": {key}}'
    needs: "etcd, of Debian's package etcd-server"
    tried: "etcd Version: 3.4.23"
client: { try-timeout: 50ms, timeout: 50ms }
timeline:
  - { label: load, at: 3s, write: { keys: key-1..key-100, via: node-1, every: 5ms }, background: true }
  - { label: fault, at: { pick: 3200ms..3900ms }, crash: nodes, for: 5s }
  - { label: look, at: 20s, read: { keys: key-1..key-100, via: node-1 } }
check: [linearizable, last-reads-answered]
