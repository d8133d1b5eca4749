# yaml-language-server: $schema=../schema.json
# Slow disk: each sync of node-2's store takes 15 seconds, longer than the client timeout. Quorum writes
# succeed without it. A write that needs every copy times out, which retires its client's session. The
# replicas converge once the disk recovers.
format: 1
name: fault-slow-disk
extends: base.yaml
timeline:
  - { label: slow, at: 5s, slow-disk: { target: node-2, factor: 1, extra: 15s, file: store }, for: 40s }
  - { label: quorum, write: { keys: key-11..key-15, level: quorum }, expect: ok }
  - { label: all, write: { key: key-16, level: all } }
  - { label: well, when: { ended: slow } }
  - { label: again, write: { key: key-17, level: all }, expect: ok }
expect:
  metrics: { abandoned-operations: { at-least: 1 }, members-removed: { equals: 0 } }
