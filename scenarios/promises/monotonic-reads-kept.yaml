# yaml-language-server: $schema=../schema.json
# Nodes are repeatedly cut off with a write that no other node has. node-3 dies and is removed, node-1 loses
# its disk, datagrams are lost, and keys are deleted. A client that has read such a write through one node
# never reads older data through another. Without read repair it does.
format: 1
name: promise-monotonic-reads
extends: base.yaml
network: { latency-by-purpose: { foreground: { exponential: 5ms } } }
sync: [read-repair, merkle: { period: 0s }]
gate: fence
client: { timeout: 1s, try-timeout: 600ms }
timeline:
  - { label: before, write: { keys: key-1..key-12, clients: 4 } }
  - { label: rain, at: 3s, loss: { share: 5% }, for: 50s }
  - { label: cut-1, at: 4s, partition: { groups: [[node-1], [node-2, node-3]] }, for: 900ms }
  - { label: alone-1, overwrite: { keys: key-1..key-4, via: node-1, clients: 4 } }
  - { label: ask-11, at: 7s, read: { keys: key-1..key-12, via: node-1, clients: 4 } }
  - { label: ask-12, read: { keys: key-1..key-12, via: node-2, clients: 4 } }
  - { label: ask-13, read: { keys: key-1..key-12, via: node-3, clients: 4 } }
  - { label: crash-3, at: 12s, crash: node-3, for: 5s }
  - { label: forget, delete: { keys: key-10..key-12, clients: 3 } }
  - { label: missed, overwrite: { keys: key-7..key-10, clients: 4 } }
  - { label: cut-2, at: 21s, partition: { groups: [[node-2], [node-1, node-3]] }, for: 900ms }
  - { label: alone-2, overwrite: { keys: key-3..key-8, via: node-2, clients: 4 } }
  - { label: ask-21, at: 25s, read: { keys: key-1..key-12, via: node-2, clients: 4 } }
  - { label: wipe-1, restart: { target: node-1, wipe: true } }
  - { label: ask-22, read: { keys: key-1..key-12, via: node-3, clients: 4 } }
  - { label: ask-23, at: 33s, read: { keys: key-1..key-12, via: node-1, clients: 4 } }
  - { label: cut-3, at: 38s, partition: { groups: [[node-3], [node-1, node-2]] }, for: 900ms }
  - { label: alone-3, overwrite: { keys: key-1..key-12, via: node-3, clients: 4 } }
  - { label: ask-31, at: 42s, read: { keys: key-1..key-12, via: node-3, clients: 4 } }
  - { label: ask-32, read: { keys: key-1..key-12, via: node-1, clients: 4 } }
  - { label: ask-33, read: { keys: key-1..key-12, via: node-2, clients: 4 } }
check: [monotonic-reads]
