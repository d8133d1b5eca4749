# yaml-language-server: $schema=../schema.json
# Node-2 leads an epoch, truncates all of it, and copies older entries to the same offsets. After a
# restart it must not take those for entries of the truncated epoch, and undo acknowledged writes.
format: 1
name: regression-primary-truncated-epoch
cluster: { nodes: 7, clients: 6, partitions: 1, replication: 3, capacity: { node-4..node-7: 0 } }
membership: { interval: 500ms, timeout: 200ms, failures: 2, remove-after: never }
replicate: primary
client: { try-timeout: 500ms, timeout: 12s }
timeline:
  - { label: load, at: 1s, write: key-1..key-10, expect: ok }
  - { label: cut, at: 5s, cut: { from: node-3, to: [node-2] }, for: 1s }
  - { label: tail, at: 5s, write: { keys: key-11..key-13, clients: 3 } }
  - { label: dies, at: 5300ms, crash: node-3, for: 30s }
  - { label: cut2, at: 5300ms, cut: { from: node-2, to: [node-1] }, for: 5s }
  - { label: x, at: 9s, write: { keys: key-20, via: node-2 } }
  - { label: cx, at: 9500ms, isolate: client-1, for: 15s }
  - { label: bdies, at: 9600ms, crash: node-2, for: 6s }
  - { label: slow, at: 22s, slow-link: { from: node-1, to: node-2, extra: 200ms }, for: 3s }
  - { label: b2, at: 22s, crash: node-2, for: 300ms }
  - { label: c2, at: 23000ms, crash: node-1, for: 10s }
limits: { settle: 60s }
check: [acknowledged-writes-survive, replicas-converge]
