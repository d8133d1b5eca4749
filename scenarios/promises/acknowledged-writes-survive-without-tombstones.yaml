# yaml-language-server: $schema=../schema.json
# While node-3 is down, the others delete keys without keeping tombstones. It returns with the values. Node-1
# and node-2 lose their disks in turn and copy from node-3, so the deletes are lost.
format: 1
name: promise-acknowledged-writes-survive-without-tombstones
extends: base.yaml
tombstones: { rule: none }
timeline:
  - { label: crash-3, at: 4s, crash: node-3 }
  - { label: forget, delete: { keys: key-1..key-20, clients: 4 } }
  - { label: return-3, at: 9s, restart: node-3 }
  - { label: read-3, at: 16s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-1, restart: { target: node-1, wipe: true } }
  - { label: wipe-2, at: 26s, restart: { target: node-2, wipe: true } }
  - { label: read-2, at: 36s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
