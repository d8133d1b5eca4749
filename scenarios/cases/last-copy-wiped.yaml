# yaml-language-server: $schema=../schema.json
# Node-3 is cut off and acknowledges writes at level one that no other node has, while it misses the others'
# writes. On its return it copies from all others and wipes its own data, including the only copies of those
# writes.
format: 1
name: case-last-copy-wiped
extends: base.yaml
sync: { rejoin-sync: { mode: wipe, source: all } }
client: { write: one, read: one }
timeline:
  - { label: cut, at: 5s, partition: { groups: [[node-3], [node-1, node-2]] }, for: 8s }
  - { label: alone, write: { keys: key-1..key-10, via: node-3, clients: 2 }, background: true }
  - { label: missed, write: { keys: key-11..key-20, via: node-1, clients: 2 } }
  - { label: back, when: { joined: node-3 } }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, last-copy-survives]
expect: { violates: [acknowledged-writes-survive, last-copy-survives] }
