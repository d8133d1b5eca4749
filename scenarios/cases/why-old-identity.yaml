# yaml-language-server: $schema=../schema.json
# Node-3 is removed while it is down, and restarts with its old identity and data. It serves a read before it
# has rejoined.
format: 1
name: why-old-identity
versions: timestamp
sync: rejoin-sync
membership: { interval: 1s, timeout: 500ms, failures: 3 }
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: second, overwrite: { key: key-1, via: node-1 } }
  - { label: restart, after: 1s, restart: node-3 }
  - { label: ask, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
