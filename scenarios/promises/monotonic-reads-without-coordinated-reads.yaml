# yaml-language-server: $schema=../schema.json
# Node-3 is cut off with writes that no other node gets, and returns them in direct reads, which repair
# nothing. Then it loses its disk and copies from the others. The same clients read it again, and get older
# values.
format: 1
name: promise-monotonic-reads-without-coordinated-reads
extends: base.yaml
sync: [read-repair, merkle: { period: 0s }]
gate: fence
client: { timeout: 1s, try-timeout: 600ms }
timeline:
  - { label: before, write: { keys: key-1..key-4, clients: 4 } }
  - { label: cut-3, at: 3s, partition: { groups: [[node-3], [node-1, node-2]] }, for: 1s }
  - { label: alone, overwrite: { keys: key-1..key-4, via: node-3, clients: 4 } }
  - { label: newer, at: 6s, read: { keys: key-1..key-4, via: node-3, direct: true, clients: 4 }, expect: value }
  - { label: wipe-3, restart: { target: node-3, wipe: true } }
  - { label: older, after: 12s, read: { keys: key-1..key-4, via: node-3, direct: true, clients: 4 }, expect: value }
check: [monotonic-reads]
expect: { violates: [monotonic-reads] }
