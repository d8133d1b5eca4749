# yaml-language-server: $schema=../../schema.json
# Three members of etcd 3.5.2. A member that is killed under load may skip an entry for good
# (https://github.com/etcd-io/etcd/issues/13766).
format: 1
extends: search.yaml
cluster:
  system:
    folder: ..
    program: >-
      known-bugs/bin/etcd-{version} --name {node} --data-dir {data}/etcd --log-level error
      --listen-client-urls http://{address}:2379 --advertise-client-urls http://{address}:2379
      --listen-peer-urls http://{address}:2380 --initial-advertise-peer-urls http://{address}:2380
      --initial-cluster {peers|{node}=http://{address}:2380}
    settings: { version: 3.5.2 }
    needs: "known-bugs/bin, which build.sh creates"
    ready: "GET :2379/health"
    proto: etcd/kv.proto
    read: { request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}}', output: /kvs/0/value }
    direct-read:
      request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
      output: /kvs/0/value
    write: 'grpc :2379 etcdserverpb.KV/Put {"key": {key}, "value": {value}}'
nemesis:
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions, delays, slow-disks]
