# yaml-language-server: $schema=../schema.json
# Lost sync: node-2's disk acknowledges syncs of the store without writing, and then loses power. The loss is
# undetectable, so the node starts with less than it acknowledged. With no repair (sync: none), it answers NOT
# FOUND.
format: 1
name: fault-lost-sync
extends: base.yaml
sync: none
timeline:
  - { label: lies, at: 5s, lost-sync: { target: node-2, file: store } }
  - { label: more, write: { keys: key-11..key-20, level: all }, expect: ok }
  - { label: cycle, restart: node-2 }
  - { label: lost, when: { quiet: 3s }, read: { key: key-20, via: node-2, direct: true }, expect: not-found }
  - { label: kept, read: { key: key-5, via: node-2, direct: true }, expect: value }
check: [acknowledged-writes-survive, no-stale-read]
expect:
  violates: [no-stale-read]
