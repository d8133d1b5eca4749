# 100,000 operations on nine nodes, with stale reads, for page.mjs.
format: 1
cluster: { nodes: 9, clients: 8, partitions: 16 }
membership: { remove-after: never }
versions: timestamp
client: { write: one, read: one }
timeline:
  - { at: 2s, background: true, workload: { keys: key-1..key-500, operations: 100000, clients: 8, think: 5ms } }
  - { at: 10s, crash: node-3, for: 10s }
  - { at: 25s, partition: [[node-4, node-5], [others]], for: 10s }
  - { at: 45s, slow-disk: { target: node-7 }, for: 10s }
check: [linearizable]
expect: { violates: [linearizable] }
