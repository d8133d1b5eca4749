# yaml-language-server: $schema=../schema.json
# Node-3 is cut off for long enough to be removed. Later writes go only to members.
format: 1
name: why-removed
versions: timestamp
membership: { interval: 1s, timeout: 500ms, failures: 3 }
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: cut, at: 5s, partition: [[node-3], [node-1, node-2]], for: 20s }
  - { label: removed, when: { removed: node-3 } }
  - { label: second, after: 1s, overwrite: { key: key-1, via: node-1 } }
  - { label: ask, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
