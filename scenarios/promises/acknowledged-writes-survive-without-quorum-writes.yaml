# yaml-language-server: $schema=../schema.json
# During an undetected cut, node-2 acknowledges writes at level one that no other node gets. Node-3 is
# power-cycled and repairs from a majority (itself and node-1) that lacks them. Then node-2 loses its disk,
# and the acknowledged writes with it.
format: 1
name: promise-acknowledged-writes-survive-without-quorum-writes
extends: base.yaml
client: { write: one }
timeline:
  - { label: cut-2, at: 4s, partition: { groups: [[node-2], [node-1, node-3]] }, for: 1s }
  - { label: alone, overwrite: { keys: key-1..key-40, via: node-2, clients: 4 } }
  - { label: cycle-3, at: 8s, restart: node-3 }
  - { label: read-3, at: 14s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-2, restart: { target: node-2, wipe: true } }
  - { label: read-2, at: 24s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
