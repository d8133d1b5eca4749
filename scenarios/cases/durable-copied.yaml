# yaml-language-server: $schema=../schema.json
# Node-3 copies everything to an empty disk that takes a second for each sync. As soon as it counts as
# repaired, all nodes lose power, and the other two lose their disks. Its copy must already be durable.
format: 1
name: case-durable-copied
extends: base.yaml
cluster: { partitions: 1 }
timeline:
  - { label: slow, at: 5s, slow-disk: { target: node-3, factor: 1, extra: 1s, file: store }, for: 20s }
  - { label: wipe, restart: { target: node-3, wipe: true } }
  - { label: copied, when: { repair-completed: node-3 }, crash: nodes }
  - { label: alone, at: 40s, restart: node-3 }
  - { label: read-3, after: 5s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 }, expect: value }
check: [acknowledged-writes-survive, durable-copies, no-stale-read]
limits: { settle: 5s }
