# yaml-language-server: $schema=../../schema.json
# etcd: three members.
format: 1
extends: copies.yaml
cluster:
  system:
    folder: ../etcd
    program: >-
      etcd --name {node} --data-dir {data}/etcd
      --listen-client-urls http://{address}:2379 --advertise-client-urls http://{address}:2379
      --listen-peer-urls http://{address}:2380 --initial-advertise-peer-urls http://{address}:2380
      --initial-cluster {peers|{node}=http://{address}:2380}
    proto: kv.proto
    read: { request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}}', output: /kvs/0/value }
    direct-read:
      request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
      output: /kvs/0/value
    write: 'grpc :2379 etcdserverpb.KV/Put {"key": {key}, "value": {value}}'
    remove: 'grpc :2379 etcdserverpb.KV/DeleteRange {"key": {key}}'
    ready: "GET :2379/health"
