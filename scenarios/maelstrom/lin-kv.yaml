# yaml-language-server: $schema=../schema.json
# Do the Maelstrom nodes form a linearizable key-value store during network partitions?
format: 1
extends: base.yaml
cluster: { system: { workload: lin-kv } }
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-5, for: 22s, clients: 4, think: 10ms..200ms } }
check: [linearizable]
