# yaml-language-server: $schema=../schema.json
# An asynchronous primary acknowledges five writes that its followers never get, and dies. One of
# them takes over. When the old primary returns, it undoes the five writes.
format: 1
name: case-primary-unsent-writes
cluster: { nodes: 3, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: { primary: { acks: primary } }
timeline:
  - { label: load, at: 1s, write: key-1..key-10 }
  - { label: cut, at: 5s, cut: { from: node-3, to: [node-1, node-2] }, for: 1s }
  - { label: unsent, write: { keys: key-8..key-12, via: node-3 }, expect: ok }
  - { label: dies, crash: node-3, for: 10s }
  - { label: later, after: 8s, write: key-20, expect: ok }
  - { label: read, at: 25s, read: { keys: key-11..key-12, via: node-3, direct: true }, expect: not-found }
check: [acknowledged-writes-survive]
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
# core: `rejoin list scenarios` shows this file by default.
