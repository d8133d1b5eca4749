# yaml-language-server: $schema=../schema.json
# Full sync on rejoin behind a fence, with two copies of each partition: node-3's partitions move to other
# nodes, and back.
format: 1
extends: rejoin-sync-fence.yaml
cluster: { replication: 2 }
