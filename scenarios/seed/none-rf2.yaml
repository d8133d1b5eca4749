# yaml-language-server: $schema=../schema.json
# No data sync, with two copies of each partition: node-3's partitions move to nodes that never had the data,
# and back.
format: 1
extends: t0-t5.yaml
cluster: { replication: 2 }
