# yaml-language-server: $schema=../schema.json
# Copying in the partition-change hook, with two copies of each partition: node-3's partitions move to other
# nodes, and back.
format: 1
extends: hook-copy.yaml
cluster: { replication: 2 }
