# yaml-language-server: $schema=../schema.json
# Node-2 misses overwrites in an undetected cut. Of the two nodes that have them, node-1 dies and is removed,
# and node-3 silently loses them because its disk ignored their syncs. Node-3 repairs from node-2 and returns
# the old values. Node-1 still has the writes.
format: 1
name: promise-no-stale-read-after-repair-without-majority
extends: base.yaml
timeline:
  - { label: lies, at: 3s, lost-sync: node-3, for: 20s }
  - { label: cut-2, at: 4s, isolate: node-2, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: crash-1, at: 8s, crash: node-1 }
  - { label: removed, when: { removed: node-1 } }
  - { label: restart-3, after: 1s, restart: node-3 }
  - { label: read-3, after: 10s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: return-1, restart: node-1 }
  - { label: joined, when: { joined: node-1 } }
  - { label: read, after: 10s, read: { keys: key-1..key-40, clients: 4 } }
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
