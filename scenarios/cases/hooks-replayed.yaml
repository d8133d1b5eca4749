# yaml-language-server: $schema=../schema.json
# Node-4 has taken over partitions whose keys were overwritten since. It restarts and replays its log, so the
# old hooks fire again and copy from former owners with old values. A copy that overwrites blindly reverts
# node-4 to those values.
format: 1
name: case-hooks-replayed
extends: base.yaml
cluster: { nodes: 5, founders: 3, replication: 2 }
timeline:
  - { label: grow-4, at: 5s, restart: node-4 }
  - { label: grow-5, at: 10s, restart: node-5 } # in a node's log, the first change of the map fires no hooks
  - { label: since, at: 20s, overwrite: { keys: key-1..key-40, level: all, clients: 4 } }
  - { label: again, at: 25s, restart: node-4 }
  - { label: replayed, when: { hook-fired: node-4 } }
  - { label: read-4, at: 50s, read: { keys: key-1..key-40, via: node-4, direct: true, clients: 4 } }
  - { label: ask, read: { keys: key-1..key-40, level: all, clients: 4 } }
expect: { metrics: { hooks-fired: { at-least: 18 } } } # 17 without the replay
