# yaml-language-server: $schema=../schema.json
# Duplicate: half of all datagrams arrive twice. Nothing is applied twice, and no vote is counted twice.
format: 1
name: fault-duplicate
extends: base.yaml
timeline:
  - { label: twice, at: 5s, duplicate: 50%, for: 10s }
  - { label: more, write: { keys: key-11..key-40, level: quorum } }
  - { label: over, when: { ended: twice } }
check: [acknowledged-writes-survive, applied-exactly-once, raft-election-safety, raft-state-machine-safety]
expect:
  metrics: { duplicated-messages: { at-least: 100 }, elections: { equals: 1 } }
  vacuous: [applied-exactly-once]
