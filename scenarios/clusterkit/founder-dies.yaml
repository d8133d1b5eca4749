# yaml-language-server: $schema=../schema.json
# The node that started the cluster, which is also the leader, dies and restarts with the same command. That
# command names no address to join, so the node never becomes a member again. The others have counted its
# failed checks, and the new leader removes it at the third.
format: 1
extends: base.yaml
cluster: { partitions: 64, replication: 2 }
timeline:
  - { label: T1, at: 34.9s, crash: { target: node-1, of: process } } # 0.1 s before a check
  - { label: T2, when: { removed: node-1 } }
  - { label: T4, restart: node-1 }
  - { label: T5, read: { via: node-1 }, expect: unavailable }
  - { label: later, after: 30s }
check: [no-duplicate-nodes, acknowledged-writes-survive]
expect:
  metrics: { members-removed: { equals: 1 }, min-copies: { equals: 1 } }
