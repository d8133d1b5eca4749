# yaml-language-server: $schema=../schema.json
# Node-3 dies and is replaced. Keys are deleted, and the tombstones are collected once all current owners have
# compared, without node-3. It returns as an owner with its old data, and no record of the deletes is left.
format: 1
name: case-tombstones-orphans
cluster: { nodes: 5, clients: 4, partitions: 16, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 1s }
versions: timestamp
tombstones: { rule: after-repair, repair-delay: 5s }
sync: { merkle: { period: 2s } }
gate: fence
fetch: { timeout: 500ms, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 4s }
timeline:
  - { label: before, write: { keys: key-1..key-40, clients: 4 } }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: delete, after: 5s, delete: { keys: key-1..key-40, clients: 4 } }
  - { label: restart, at: 60s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: read-3, at: 100s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, no-resurrection, replicas-converge, no-stale-read-after-repair]
expect: { violates: [acknowledged-writes-survive, no-resurrection, no-stale-read-after-repair, replicas-converge] }
