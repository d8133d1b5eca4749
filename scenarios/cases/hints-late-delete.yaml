# yaml-language-server: $schema=../schema.json
# Node-1 stores a hint for node-3 and is cut off. Meanwhile node-3 returns, and the key is deleted without a
# tombstone. The late hint brings it back.
format: 1
cluster: { nodes: 3, partitions: 8, replication: 3 }
membership: { failures: 1000 }
versions: timestamp
tombstones: { rule: none }
sync: hinted-handoff
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: key-1 }
  - { label: down, after: 1s, crash: node-3 }
  - { label: change, overwrite: { key: key-1, via: node-1 } }
  - { label: keep, after: 2s, isolate: node-1, for: 30s }
  - { label: back, after: 1s, restart: node-3 }
  - { label: forget, after: 3s, delete: { key: key-1, via: node-2 } }
  - { label: healed, when: { ended: keep } }
  - { label: look, after: 15s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-resurrection]
expect: { violates: [no-resurrection] }
