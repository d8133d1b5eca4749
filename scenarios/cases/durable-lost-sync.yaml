# yaml-language-server: $schema=../schema.json
# Node-3 returns with an empty disk that ignores syncs, and copies everything. Then it loses power and the
# copy with it. To the others it is a repaired node that was briefly away, so only a mechanism that copies on
# every return restores it.
format: 1
name: case-durable-lost-sync
extends: base.yaml
timeline:
  - { label: lies, at: 5s, lost-sync: { target: node-3, file: store }, for: 15s }
  - { label: wipe, restart: { target: node-3, wipe: true } }
  - { label: copied, when: { repair-completed: node-3 } }
  - { label: power, after: 1s, restart: node-3 }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, durable-copies, merge-never-regresses, no-stale-read-after-repair, replicas-converge]
