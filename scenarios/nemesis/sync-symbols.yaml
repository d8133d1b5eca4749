# yaml-language-server: $schema=../schema.json
# The nemesis of `sync-trees` against rateless IBLTs. Small batches and slow repair traffic make each
# comparison take many rounds, between which clients write and sources crash.
format: 1
name: nemesis-sync-symbols
extends: sync-trees.yaml
cluster: { partitions: 2 }
network: { latency-by-purpose: { repair: 10ms..50ms } }
sync: { rateless-iblt: { period: 1s, batch: 1 } }
limits: { settle-quiet: 2s }
