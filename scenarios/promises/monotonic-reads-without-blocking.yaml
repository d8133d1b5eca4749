# yaml-language-server: $schema=../schema.json
# Node-1 is cut off with a write that no other node gets. A read through node-1 returns it without waiting for
# the slow repair. The client then reads through node-2, which asks only replicas that lack the write, and
# gets the older value.
format: 1
name: promise-monotonic-reads-without-blocking
extends: base.yaml
network:
  latency: 1ms
  links:
    - { purpose: repair, latency: 300ms }
    - { from: node-1, to: node-2, purpose: foreground, latency: 100ms } # node-3 is nearer to node-2
sync: [read-repair: { mode: async }, merkle: { period: 0s }]
gate: fence
client: { timeout: 1s, try-timeout: 600ms }
timeline:
  - { label: before, write: { keys: key-1..key-10 } }
  - { label: cut-1, at: 3s, partition: { groups: [[node-1], [node-2, node-3]] }, for: 900ms }
  - { label: alone, overwrite: { keys: key-1, via: node-1 } }
  - { label: newer, at: 6s, read: { keys: key-1, via: node-1 }, expect: value }
  - { label: older, read: { keys: key-1, via: node-2 }, expect: value }
check: [monotonic-reads]
expect: { violates: [monotonic-reads] }
