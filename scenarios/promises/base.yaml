# yaml-language-server: $schema=../schema.json
# Shared settings: three nodes with three copies, quorums, failure detection within seconds, and all
# conditions that the guarantees need. Most files run under each mechanism that gives the guarantee.
format: 1
cluster: { nodes: 3, clients: 4, partitions: 8, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 5, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
fetch: { timeout: 500ms, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 4s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive]
