# yaml-language-server: $schema=../schema.json
# While the owner of a key is cut off, another node accepts a write as a hint. Does the write survive a crash
# at any point?
#   rejoin enumerate one-hint --from write --crashes 1
format: 1
name: one-hint
cluster: { nodes: 3, partitions: 1, replication: 1 }
disk: { sync: 10ms..20ms }
versions: timestamp
sync: { hinted-handoff: { retry: 500ms } }
coordinator: { timeout: 100ms, sloppy: true }
client: { write: one, read: one }
timeline:
  - { label: apart, at: 1s, partition: [[node-3], [others]], for: 400ms }
  - { label: write, write: { keys: key-1, via: node-1 } }
limits: { settle-quiet: 8s } # a lost hint is resent after 5s
check: [acknowledged-writes-survive]
