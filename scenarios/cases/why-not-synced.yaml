# yaml-language-server: $schema=../schema.json
# Node-3 has a slow disk. It receives the new value, and crashes before syncing it.
format: 1
name: why-not-synced
versions: timestamp
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: slow, at: 5s, slow-disk: { target: node-3, extra: 2s }, for: 500ms }
  - { label: second, overwrite: { key: key-1, via: node-1 } }
  - { label: crash, after: 100ms, crash: node-3, for: 1s }
  - { label: ask, after: 3s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
