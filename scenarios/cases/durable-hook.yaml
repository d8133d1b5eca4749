# yaml-language-server: $schema=../schema.json
# Node-3 dies, and node-2 takes over its partitions on a disk that ignores syncs. After the hook has finished,
# node-2 loses power and the copy with it. The map is in a snapshot by then, so no log replay fires the hook
# again.
format: 1
name: case-durable-hook
extends: base.yaml
cluster: { nodes: 5 }
raft: { snapshot-entries: 3, trailing-entries: 0 }
timeline:
  - { label: lies, at: 4s, lost-sync: { target: node-2, file: store }, for: 16s }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: hook, when: { hook-fired: node-2 } }
  - { label: entries, set: { colour: blue, shape: round, size: large } }
  - { label: power, after: 1s, restart: node-2 }
  - { label: read-2, at: 40s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, no-stale-read-after-repair, replicas-converge]
