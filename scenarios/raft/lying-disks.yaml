# yaml-language-server: $schema=../schema.json
# Two disks report syncs that they have not done, and then lose power. Acknowledged writes were on those
# two alone, so the group goes on without them.
format: 1
name: raft-lying-disks
cluster: { nodes: 3, clients: 2, partitions: 1 }
membership: { remove-after: never }
replicate: raft
timeline:
  - { label: old, at: 1s, write: { keys: key-1..key-20 } }
  - { label: away, after: 100ms, crash: node-3, for: 4s }
  - { label: lie, after: 2s, lost-sync: { target: [node-1, node-2] }, for: 1s }
  - { label: new, overwrite: { keys: key-1..key-20, via: node-1 } }
  - { label: power, after: 100ms, crash: [node-1, node-2], for: 2s }
  - { label: look, at: 10s, read: { keys: key-1..key-20 } }
check: [linearizable, acknowledged-writes-survive, replicas-converge]
expect: { violates: [linearizable, acknowledged-writes-survive, replicas-converge] }
