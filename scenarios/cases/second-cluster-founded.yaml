# yaml-language-server: $schema=../schema.json
# The first seed restarts with an empty disk while it is cut off, and founds a cluster of its own. The two
# clusters never merge, and a client that asks node-1 is served by one that has none of the keys. Without
# `found-after` node-1 waits, and rejoins. After akka/akka#25361.
format: 1
name: case-second-cluster-founded
extends: base.yaml
membership: { found-after: 5s }
timeline:
  - { label: cut, at: 5s, isolate: node-1, for: 20s }
  - { label: empty, at: 6s, restart: { target: node-1, wipe: true } }
  - { label: ask, at: 40s, read: { keys: key-1..key-10, via: node-1, level: one }, expect: not-found }
  - { label: others, read: { keys: key-1..key-10, via: node-2 }, expect: value }
check: [acknowledged-writes-survive, membership-agrees, no-duplicate-nodes, one-cluster, raft-election-safety]
expect:
  violates: [one-cluster]
