# yaml-language-server: $schema=../schema.json
# An outage of 12 s ends before it is detected, but still costs the cluster two nodes. The Raft leader has
# backed off so far that node-3 has no map at its next health check, answers 503 and is removed. The map then
# names a non-member, so node-2 answers 503 too.
format: 1
extends: base.yaml
timeline:
  - { label: T2, remove: true }
  - { label: T3, after: 0.5s }
  - { label: T4, at: 42.4s }
  - { label: T5, after: 2s, expect: unavailable }
  - { label: cascade, after: 20s }
check: [acknowledged-writes-survive, no-duplicate-nodes]
expect:
  metrics: { members-removed: { equals: 2 }, hooks-fired: { equals: 0 } }
