# yaml-language-server: $schema=../schema.json
# Does a grow-only set converge on every Maelstrom node despite network partitions?
format: 1
extends: broadcast.yaml
cluster: { nodes: 3, system: { workload: g-set } }
