# yaml-language-server: $schema=../schema.json
# Like `hints-wiped-node`, but hints are addressed to one incarnation of a node, so the next one gets none.
format: 1
extends: hints-wiped-node.yaml
sync: { hinted-handoff: { keyed-by: incarnation } }
timeline:
  - { label: look, expect: not-found }
expect:
  violates: [no-stale-read, replicas-converge]
  metrics:
    hints-delivered: { at-least: 0, at-most: 0 }
    hints-dropped: { at-least: 20 }
    stale-reads: { equals: 0 }
