# yaml-language-server: $schema=../schema.json
# Shared settings: three nodes with three copies, failure detection within seconds, and quorum reads and
# writes.
format: 1
cluster: { nodes: 3, clients: 4, partitions: 16, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 1s }
network: { latency: { exponential: 1ms, floor: 0.2ms } }
versions: timestamp
sync: rejoin-sync
fetch: { timeout: 500ms, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 4s }
timeline:
  - { label: load, write: { keys: key-1..key-200, clients: 4 } }
check: [acknowledged-writes-survive, no-stale-read, no-stale-read-after-repair, replicas-converge]
