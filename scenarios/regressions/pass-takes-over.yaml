# yaml-language-server: $schema=../schema.json
# Node-3 restarts and receives no messages, so its repair fails while the first anti-entropy pass waits for
# it. The bug: the repair's retry replaced the pass in the queue, and the pass never completed. No further
# pass started, so writes that node-3 missed later stayed missing.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 3 }
membership: { failures: 1000 } # outages never remove a node
network: { latency-by-purpose: { repair: 10ms } }
versions: timestamp
sync: { merkle: { period: 1s, direction: pull } }
fetch: { timeout: 500ms, attempts: 2, backoff: 250ms }
client: { write: quorum }
timeline:
  - { label: before, write: { key: key-1 } }
  - { label: cycle, at: 2s, restart: node-3 }
  - { label: deaf, when: { repair-started: node-3 }, isolate: { target: node-3, direction: in }, for: 3s }
  - { label: away, at: 10s, isolate: node-3, for: 1s }
  - { label: missed, at: 10100ms, overwrite: { key: key-1, via: node-1 } }
  - { label: look, at: 20s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read, replicas-converge]
