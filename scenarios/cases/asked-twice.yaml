# yaml-language-server: $schema=../schema.json
# A client changes a cluster setting, and the leader dies with the change replicated but uncommitted. The
# client retries, and the next leader, which has not applied its log yet, appends the change a second time.
# Only one of the two entries takes effect. A node that was away for longer returns without deposing the
# leader.
format: 1
name: case-asked-twice
extends: base.yaml
raft: { election: 1s..2s } # longer than it takes to sync a vote
client: { try-timeout: 100ms, timeout: 15s }
membership: { failures: 1000 } # no member is removed for an outage
timeline:
  - { label: slow, at: 5s, slow-disk: { target: nodes, factor: 1, extra: 500ms, file: raft }, for: 10s }
  - { label: change, set: { colour: blue }, background: true }
  - { label: crash, at: 5300ms, crash: leader, for: 5s }
  - { label: cut, at: 20s, isolate: node-3 }
  - { label: back, at: 26s, heal: true }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [applied-exactly-once, raft-leader-completeness, raft-stable-leader]
