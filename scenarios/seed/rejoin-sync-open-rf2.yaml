# yaml-language-server: $schema=../schema.json
# Full sync on rejoin behind an open gate, with two copies of each partition: node-3's partitions move to
# other nodes, and back.
format: 1
extends: rejoin-sync-open.yaml
cluster: { replication: 2 }
