# yaml-language-server: $schema=../schema.json
# A store takes many snapshots, and then recovers from the last one and its log.
format: 1
name: nemesis-store-restarts
cluster: { nodes: 3, partitions: 4 }
versions: hlc
store: { snapshot-log: 4KiB }
timeline:
  - { workload: { keys: key-1..key-5, for: 30s, think: 200ms, value-size: 500B } }
  - { after: 1s, restart: random }
check: [hybrid-clocks-advance, storage-is-bounded]
