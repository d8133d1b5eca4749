# yaml-language-server: $schema=../schema.json
# Shared settings: three nodes with three copies, quorums, and failure detection within seconds.
format: 1
cluster: { nodes: 3, clients: 4, partitions: 16, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 1s }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 500ms, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 4s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
  - { label: anew, overwrite: { keys: key-31..key-40, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-stale-read-after-repair, replicas-converge]
