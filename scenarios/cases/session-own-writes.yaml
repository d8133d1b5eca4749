# yaml-language-server: $schema=../schema.json
# Clients overwrite their keys and read them back through other nodes, while node-3 is cut off too briefly to
# be detected. Quorums intersect, so every read sees the client's write.
format: 1
name: case-session-own-writes
extends: base.yaml
sync: read-repair
network: { latency: { constant: 1ms } }
timeline:
  - { label: cut, at: 5s, isolate: node-3, for: 1500ms }
  - { label: mine, overwrite: { keys: key-1..key-20, via: node-1, clients: 4 } }
  - { label: back, when: { ended: cut } }
  - { label: read-3, read: { keys: key-1..key-20, via: node-3, clients: 4 }, expect: value }
  - { label: read-2, read: { keys: key-1..key-20, via: node-2, clients: 4 }, expect: value }
check: [bounded-staleness, monotonic-reads, no-stale-read, read-your-writes]
