# yaml-language-server: $schema=../schema.json
# Node-2 repeatedly loses power while it writes, and an arbitrary subset of its unsynced sectors survives. The
# bug: a snapshot often became durable before the log that it covers was synced. That part of the log then
# counted as synced, so node-2 mistook a torn write for corruption.
format: 1
cluster: { nodes: 3, clients: 12, partitions: 1, replication: 3 }
membership: { failures: 1000 } # outages never remove a node
disk: { sync: 2ms..20ms }
store: { snapshot-log: 2KiB }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum }
timeline:
  - { label: tears, torn-write: node-2 }
  - { label: load, at: 1s, workload: { keys: key-1..key-20, for: 11s, clients: 12, value-size: 100B..300B, mix: { write: 100% }, rate: 1500/s }, background: true }
  - { label: cuts, at: 2s, crash-loop: { target: node-2, down: 50ms, up: 150ms }, for: 10s }
  - { label: look, at: 20s, read: { key: key-1, via: node-2, direct: true }, expect: value }
check: [acknowledged-writes-survive, no-stale-read-after-repair]
