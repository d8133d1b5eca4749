# yaml-language-server: $schema=../schema.json
# Health checks fail now and then, but never often enough in a row for an eviction.
format: 1
name: nemesis-light-loss
cluster: { nodes: 3, partitions: 4 }
network: { loss: 2% }
membership: { interval: 500ms, timeout: 200ms, failures: 6 }
timeline:
  - { write: key-1 }
  - { at: 2m, read: key-1 }
check: [evictions-justified, no-false-eviction]
