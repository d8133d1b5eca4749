# yaml-language-server: $schema=../schema.json
# The nemesis of `sync-trees` against range-based reconciliation. Small buckets and slow repair traffic make
# each comparison take several rounds, between which clients write.
format: 1
name: nemesis-sync-ranges
extends: sync-trees.yaml
cluster: { partitions: 2 }
network: { latency-by-purpose: { repair: 10ms..50ms } }
sync: { range: { period: 1s, buckets: 2, list-below: 2 } }
limits: { settle-quiet: 2s }
