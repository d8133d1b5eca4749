# yaml-language-server: $schema=../schema.json
# Node-1 is cut off with a write that no other node gets. A read at level one through node-1 returns it, and
# one through node-2 does not. Blocking repair waits only for as many replicas as the level requires, here the
# coordinator itself.
format: 1
name: promise-monotonic-reads-without-quorum-reads
extends: monotonic-reads-without-blocking.yaml
sync: [read-repair, merkle: { period: 0s }]
client: { read: one }
