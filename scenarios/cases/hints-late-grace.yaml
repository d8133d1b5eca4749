# yaml-language-server: $schema=../schema.json
# Node-1 stores a hint for node-3 and is cut off for longer than the grace period. Meanwhile node-3 returns,
# the key is deleted, and the tombstones are collected. The late hint brings the key back on node-3.
format: 1
extends: hints-late-delete.yaml
tombstones: { rule: grace, grace: 10s }
expect:
  violates: [no-resurrection]
  metrics:
    hints-delivered: 2 # the other one is the delete, for node-1
    tombstones-collected: 3
