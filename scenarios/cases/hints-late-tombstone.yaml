# yaml-language-server: $schema=../schema.json
# Like `hints-late-grace`, but within the grace period: the tombstone is newer than the late hint, which has
# no effect.
format: 1
extends: hints-late-grace.yaml
tombstones: { rule: grace, grace: 1m }
timeline:
  - { label: look, expect: not-found }
expect:
  violates: []
  metrics:
    tombstones-collected: 0
