# yaml-language-server: $schema=../schema.json
# Clients blindly overwrite keys with shorter values, which node-3 misses and later fetches. The versions are
# concurrent, so the rule that keeps the longest value returns the older one forever.
format: 1
name: promise-no-stale-read-after-repair-without-latest-shown
extends: base.yaml
versions: dvv
conflict: longest
timeline:
  - { label: before, workload: { keys: key-1..key-20, operations: 200, clients: 4, mix: { write: 100% }, value-size: 64B, think: 1ms } }
  - { label: crash-3, at: 4s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: return-3, at: 12s, restart: node-3 }
  - { label: read-3, at: 20s, read: { keys: key-1..key-20, via: node-3, direct: true, clients: 4 } }
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
