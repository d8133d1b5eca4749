# yaml-language-server: $schema=../schema.json
# Node-3 is down while keys are overwritten, and returns. Then node-1 and node-2 in turn lose their disks.
# Each compares on its return, but only pushes, so it receives nothing. node-2's disk held the last copy of
# the acknowledged writes.
format: 1
name: promise-acknowledged-writes-survive-without-pull
extends: base.yaml
sync: { merkle: { direction: push, period: 0s } }
timeline:
  - { label: crash-3, at: 4s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: return-3, at: 9s, restart: node-3 }
  - { label: read-3, at: 16s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-1, restart: { target: node-1, wipe: true } }
  - { label: wipe-2, at: 26s, restart: { target: node-2, wipe: true } }
  - { label: read-2, at: 36s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
