# yaml-language-server: $schema=../schema.json
# Node-1 is cut off with writes that no other node gets. Only some of the reads through node-1 repair the
# others. For the remaining keys, later reads through node-2 return older values.
format: 1
name: promise-monotonic-reads-without-certainty
extends: monotonic-reads-without-blocking.yaml
sync: [read-repair: { probability: 50% }, merkle: { period: 0s }]
timeline:
  - { label: alone, overwrite: { keys: key-1..key-4, via: node-1, clients: 4 } }
  - { label: newer, at: 6s, read: { keys: key-1..key-4, via: node-1, clients: 4 }, expect: value }
  - { label: older, read: { keys: key-1..key-4, via: node-2, clients: 4 }, expect: value }
