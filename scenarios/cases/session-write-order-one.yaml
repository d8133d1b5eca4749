# yaml-language-server: $schema=../schema.json
# Without versions, a session writes a key at level one on each side of a cut. After healing, the replicas
# fetch each other's values. The session's earlier write replaces its later one, and a value that it had read
# replaces its overwrite.
format: 1
name: case-session-write-order-one
extends: base.yaml
versions: none
sync: { merkle: { period: 5s } }
client: { write: one, read: one }
timeline:
  - { label: seen, write: { keys: key-13..key-24, via: node-1, clients: 4 } }
  - { label: cut-2, at: 6s, partition: { groups: [[node-1], [node-2, node-3]] }, for: 1500ms }
  - { label: first, write: { keys: key-1..key-12, via: node-1, clients: 4 } }
  - { label: others, write: { keys: key-13..key-24, via: node-1 } }
  - { label: see, read: { keys: key-13..key-24, via: node-1, clients: 4 }, expect: value }
  - { label: second, write: { keys: key-1..key-12, via: node-2, clients: 4 } }
  - { label: answer, write: { keys: key-13..key-24, via: node-2, clients: 4 } }
  - { label: ask, at: 40s, read: { keys: key-1..key-24, clients: 4 } }
check: [monotonic-writes, writes-follow-reads]
expect: { violates: [monotonic-writes, writes-follow-reads] }
