# yaml-language-server: $schema=../schema.json
# The primary is cut off from the other nodes, but not from its client. It is not fenced, so it goes
# on accepting writes after it was replaced, and loses them when the partition heals. With
# `fence: true` it refuses them, and with `acks: in-sync` it cannot acknowledge them.
format: 1
name: case-primary-behind-partition
cluster: { nodes: 3, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: { primary: { acks: primary, fence: false } }
client: { timeout: 2s }
timeline:
  - { label: load, at: 1s, write: key-1..key-10 }
  - { label: split, at: 5s, partition: [[node-3], [node-1, node-2]], for: 30s }
  - { label: new, at: 15s, write: { keys: key-1..key-3, via: node-1 }, expect: ok }
  - { label: old, write: { keys: key-4..key-6, via: node-3 } }
  - { label: stale, read: { key: key-1, via: node-3 } }
  - { label: read, at: 50s, read: key-1..key-10, expect: value }
check: [acknowledged-writes-survive, no-stale-read]
expect:
  violates: [acknowledged-writes-survive, no-stale-read]
  metrics: { lost-writes: { equals: 3 } }
# core: `rejoin list scenarios` shows this file by default.
