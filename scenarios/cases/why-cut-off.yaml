# yaml-language-server: $schema=../schema.json
# Node-3 is cut off while key-1 is overwritten, so the message with the new value is dropped.
format: 1
name: why-cut-off
versions: timestamp
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: cut, at: 5s, partition: [[node-3], [node-1, node-2]], for: 2s }
  - { label: second, overwrite: { key: key-1, via: node-1 } }
  - { label: ask, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
