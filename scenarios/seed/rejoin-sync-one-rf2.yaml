# yaml-language-server: $schema=../schema.json
# Full sync on rejoin from one replica, with two copies of each partition: node-3's partitions move to other
# nodes, and back.
format: 1
extends: rejoin-sync-one.yaml
cluster: { replication: 2 }
