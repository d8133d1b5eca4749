# yaml-language-server: $schema=../schema.json
# Two of three nodes seem lost, and an operator makes the last one a new cluster. Then the two start again.
# They are a majority of the old cluster, but node-1 rejects their messages, and they exit when it tells them
# why. After cockroachdb/cockroach#74681.
format: 1
name: case-forced-cluster-old-members
extends: base.yaml
client: { write: one, read: one }
timeline:
  - { label: lost, at: 5s, crash: [node-2, node-3] }
  - { label: force, at: 15s, force-new-cluster: node-1 }
  - { label: since, at: 20s, overwrite: { keys: key-1..key-10, via: node-1 }, expect: ok }
  - { label: zombies, at: 30s, restart: [node-2, node-3] }
  - { label: ask, at: 40s, read: { keys: key-1..key-10, via: node-1 }, expect: value }
check: [acknowledged-writes-survive, one-cluster, one-map-an-epoch, raft-election-safety, raft-leader-exists, raft-state-machine-safety, read-your-writes]
