# yaml-language-server: $schema=../schema.json
# Node-4 reports itself repaired, and returns the old values that the hook restored.
format: 1
name: promise-no-stale-read-after-repair-without-no-blind-copy
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
network: { latency-by-purpose: { repair: 100ms..300ms } }
fetch: { in-flight: 1, timeout: 2s }
sync: { rejoin-sync: { source: quorum }, hook-copy: {} }
timeline:
  - { label: during, at: 3s, overwrite: { keys: [key-1..key-40, key-1..key-40, key-1..key-40, key-1..key-40], clients: 4, every: 100ms }, background: true }
  - { label: grow, at: 4s, restart: node-4 }
  - { label: read, at: 30s, read: { keys: key-1..key-40, via: node-4, direct: true, clients: 4 } }
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
