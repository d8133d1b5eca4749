# A node joins, and answers a read before its first copy has ended.
format: 1
cluster: { nodes: 3, initial-members: 2, partitions: 1 }
versions: timestamp
sync: rejoin-sync
read-fence: open
fetch: { throttle: 100kB }
preload: { keys: key-1..key-100, value-size: 64KiB }
timeline:
  - { label: grow, at: 5s, join: node-3 }
  - { label: look, at: 10s, read: { key: key-99, via: node-3, direct: true } }
check: [no-stale-read]
