# yaml-language-server: $schema=../schema.json
# Node-3 returns with an empty disk that takes a second for each sync. It loses power during its copy, and
# again just after the first partition counts as repaired. Repaired partitions must be durable, and the rest
# must be copied again.
format: 1
name: case-durable-slow-disk
extends: base.yaml
fetch: { in-flight: 1 }
timeline:
  - { label: slow, at: 5s, slow-disk: { target: node-3, factor: 1, extra: 1s, file: store }, for: 20s }
  - { label: wipe, restart: { target: node-3, wipe: true } }
  - { label: midway, when: { repair-started: node-3 }, restart: node-3 }
  - { label: one-done, when: { repair-completed: node-3 }, restart: node-3 }
  - { label: read-3, at: 60s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, no-stale-read-after-repair, replicas-converge]
