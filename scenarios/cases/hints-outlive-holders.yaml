# yaml-language-server: $schema=../schema.json
# Like `hints-coordinator-dies`, with hints in files, which survive the crashes.
format: 1
extends: hints-coordinator-dies.yaml
sync: hinted-handoff
expect:
  violates: []
  metrics:
    hints-delivered: { at-least: 30, at-most: 1000 }
    stale-reads: { equals: 0 }
