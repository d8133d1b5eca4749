# yaml-language-server: $schema=../schema.json
# One owner misses a write, and the two that have it are removed. A new owner that copies from the one that is left must not report itself repaired, and must copy again when the others return.
format: 1
cluster: { nodes: 5, partitions: 16, rebalance-delay: 5s }
membership: { interval: 1s, timeout: 400ms, failures: 2 }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum }
timeline:
  - { label: before, write: { key: key-12 } }
  - { label: deaf, at: 2s, isolate: node-3, for: 200ms }
  - { label: missed, overwrite: { key: key-12, via: node-2 } }
  - { label: away, at: 3s, crash: [node-2, node-5], for: 20s }
  - { label: meanwhile, at: 20s, read: { key: key-12, via: node-4, direct: true } }
  - { label: look, at: 40s, read: { key: key-12, via: node-2, direct: true } }
check: [no-stale-read-after-repair]
