# yaml-language-server: $schema=../schema.json
# Only the leader and one follower cannot reach each other. The leader considers the follower dead, and the
# third node does not. Both miss writes before that is detected, and only a periodic comparison repairs the
# one that stays a member.
format: 1
name: case-partial-partition
extends: base.yaml
timeline:
  - { label: cut, at: 5s, partial-partition: { one: leader, other: follower } }
  - { label: during, overwrite: { keys: key-1..key-20, clients: 4, every: 200ms } }
  - { label: heal, at: 15s, heal: true }
  - { label: read-1, at: 50s, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
  - { label: read-2, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
  - { label: read-3, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [replicas-converge] }
