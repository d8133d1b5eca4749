# Node 3 has no power while keys are written. Who asks it for them afterwards?
format: 1
name: power-cut
cluster: { nodes: 3, partitions: 8, replication: 3 }
versions: timestamp
sync: copy-back
timeline:
  - { label: before, write: { keys: key-1..key-5 } }
  - { label: dark, at: 10s, power-cut: node-3, for: 60s }
  - { label: missed, at: 50s, write: { keys: key-6..key-10 } }
  - { label: asked, at: 90s, read: { keys: key-1..key-10, via: node-3, direct: true } }
check: [no-empty-answer]
