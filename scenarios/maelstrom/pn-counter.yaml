# yaml-language-server: $schema=../schema.json
# Does every Maelstrom node converge on the sum of all increments and decrements despite network partitions?
format: 1
extends: g-counter.yaml
cluster: { system: { workload: pn-counter } }
