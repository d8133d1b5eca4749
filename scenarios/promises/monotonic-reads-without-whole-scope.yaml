# yaml-language-server: $schema=../schema.json
# Node-1 is cut off with a write that no other node gets, and a read through node-1 returns it. Repairing only
# the coordinator's own copy leaves the others stale, and a read through node-2 sees only those.
format: 1
name: promise-monotonic-reads-without-whole-scope
extends: monotonic-reads-without-blocking.yaml
sync: [read-repair: { scope: local }, merkle: { period: 0s }]
