# yaml-language-server: $schema=../schema.json
# I/O error: a sync fails on node-2. The contents of the disk are now unknown, and a retry would find only
# clean pages, so the node halts. It restarts, rewrites the data that it reads, and continues.
format: 1
name: fault-io-error
extends: base.yaml
timeline:
  - { label: fails, at: 5s, io-error: { target: node-2, of: syncs } }
  - { label: more, write: { keys: key-11..key-20 }, background: true }
  - { label: halted, when: { crashed: node-2 } }
  - { label: gone, when: { removed: node-2 } }
  - { label: well, end: fails }
  - { label: restart, restart: node-2 }
  - { label: back, when: { joined: node-2 } }
  - { label: repaired, when: { quiet: 2s }, read: { keys: key-1..key-20, via: node-2, direct: true }, expect: value }
check: [acknowledged-writes-survive, no-duplicate-nodes, no-unexplained-halt, one-map-an-epoch, raft-election-safety, raft-state-machine-safety]
expect:
  metrics: { members-removed: { equals: 1 } }
