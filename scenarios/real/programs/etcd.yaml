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
    client: "python3 ask.py"
    ready: "GET :2379/health"
