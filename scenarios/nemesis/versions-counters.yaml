# yaml-language-server: $schema=../schema.json
# While a node is down, keys are deleted, their tombstones are collected, and clients rewrite them without
# reading first. The node returns with the old tombstones. The seed chooses the node and the time.
format: 1
name: nemesis-versions-counters
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 20, join-timeout: 1s }
versions: dvv
tombstones: { rule: all-ack, ack-delay: 500ms }
sync: { merkle: { period: 2s, concurrency: 4 } }
fetch: { timeout: 500ms, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 300ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
  - { label: look, at: 2s, read: { keys: key-1..key-40, clients: 4 } }
  - { label: delete, at: 3s, delete: { keys: key-1..key-40, clients: 4 } }
  - { label: down, at: { pick: 3100ms..4200ms }, crash: { pick: [node-1, node-2, node-3] }, for: 1500ms }
  - { label: anew, at: 4300ms, write: { keys: key-1..key-40, clients: 3 } }
  - { label: after, at: 12s, read: { keys: key-1..key-40, clients: 4 } }
  - { label: show, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, conflicts-accounted]
