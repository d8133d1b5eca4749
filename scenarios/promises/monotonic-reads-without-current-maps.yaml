# yaml-language-server: $schema=../schema.json
# Two of a key's three owners are cut off together and removed. A client writes and reads through the new
# owners. Then it asks one of the two, which still form a quorum under their old map and return the old value.
format: 1
name: promise-monotonic-reads-without-current-maps
extends: base.yaml
cluster: { nodes: 5, partitions: 1 } # the owners are node-2, node-3 and node-4
sync: [read-repair, merkle: { period: 0s }]
gate: fence
timeline:
  - { label: before, write: { keys: key-1..key-10, clients: 4 } }
  - { label: cut, at: 4s, partition: { groups: [[node-3, node-4], [node-1, node-2, node-5]] }, for: 30s }
  - { label: removed-3, when: { removed: node-3 } }
  - { label: removed, at: 16s }
  - { label: missed, overwrite: { keys: key-1..key-10, via: node-1, clients: 4 }, expect: ok }
  - { label: newer, read: { keys: key-1..key-10, via: node-1, clients: 4 }, expect: value }
  - { label: older, read: { keys: key-1..key-10, via: node-3, clients: 4 }, expect: value }
  - { label: healed, when: { ended: cut } }
check: [monotonic-reads]
expect: { violates: [monotonic-reads] }
