# yaml-language-server: $schema=../schema.json
# Node-3 dies. As soon as a hook has run for its partitions, the leader dies too, while it is the source of
# running copies. The next leader does not run those hooks again.
format: 1
name: case-hooks-leader-crash
extends: base.yaml
cluster: { nodes: 6 }
network: { latency-by-purpose: { repair: { constant: 100ms } } }
timeline:
  - { label: crash, at: 5s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: hook, when: { hook-fired: any }, crash: leader }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, level: one, clients: 4 } }
