# yaml-language-server: $schema=../schema.json
# Clog: messages to and from the leader are held for a second, then arrive at once. By then the others have a
# new leader, and the burst of old heartbeats does not depose it.
format: 1
name: fault-clog
extends: base.yaml
timeline:
  - { label: clog, at: 5s, clog: { from: leader }, for: 1s }
  - { label: released, when: { ended: clog } }
  - { label: more, when: { quiet: 2s }, write: { keys: key-11..key-20, level: quorum }, expect: ok }
expect:
  metrics: { elections: { equals: 2 }, members-removed: { equals: 0 } }
