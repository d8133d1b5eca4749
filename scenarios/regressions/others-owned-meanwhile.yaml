# yaml-language-server: $schema=../schema.json
# While node-2 is down and node-1 stands in as owner, node-1 and node-4 acknowledge a write. Node-2 returns
# with its old data and was not part of that majority. The bug: node-2 counted itself and compared only with
# node-3, which had also missed the write, so the two formed a majority that had never seen it.
format: 1
cluster: { nodes: 4, partitions: 1, replication: 3 }
membership: { interval: 1s, timeout: 400ms, failures: 2 }
versions: timestamp
sync: { merkle: { period: 0s } }
client: { write: quorum, read: quorum }
timeline:
  - { label: before, write: { key: key-1 } }
  - { label: away, at: 2s, crash: node-2 }
  - { label: deaf, when: { repair-completed: node-1 }, isolate: node-3, for: 200ms }
  - { label: missed, overwrite: { key: key-1, via: node-4 } }
  - { label: back, after: 1s, restart: node-2 }
  - { label: look, after: 1s, read: { key: key-1, via: node-2, direct: true }, expect: value }
check: [no-stale-read, no-stale-read-after-repair]
