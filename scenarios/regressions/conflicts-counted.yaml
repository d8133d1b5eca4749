# yaml-language-server: $schema=../schema.json
# Four clients repeatedly write one key concurrently. Timestamps keep the latest write and silently discard
# the rest. Each acknowledged write that loses to a concurrent one must count as lost, even if the key is
# overwritten later.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3, clients: 4 }
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: race, at: 2s, workload: { keys: key-1, operations: 200, clients: 4, mix: { write: 100% } } }
  - { label: later, after: 1s, overwrite: { key: key-1 } }
  - { label: look, read: { key: key-1 } }
check: [no-stale-read]
expect: { metrics: { conflicts-lost: { at-least: 100, at-most: 200 } } }
