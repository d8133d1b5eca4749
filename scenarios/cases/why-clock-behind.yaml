# yaml-language-server: $schema=../schema.json
# Node-2's wall clock is 3 s behind. Its write reaches every replica, and loses to the older value.
format: 1
name: why-clock-behind
versions: timestamp
timeline:
  - { label: slow, at: 5s, clock-offset: { target: node-2, by: -3s } }
  - { label: first, write: { key: key-1, via: node-1 } }
  - { label: second, after: 1s, overwrite: { key: key-1, via: node-2 } }
  - { label: ask, after: 1s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
