# yaml-language-server: $schema=../schema.json
# A process restarts before its failure is detected. Do the missed writes ever reach it, and at what cost?

# rejoin compare scenarios/compare/short-outage.yaml --sync none,hook-copy,rejoin-sync,merkle,hinted-handoff,hinted-handoff+merkle --vary timeline.down.for=2s,10s
format: 1
extends: base.yaml
timeline:
  # An unresponsive node is removed after about 3 s, so after 10 s it returns as a joining node.
  - { label: down, at: 20s, crash: node-3, for: 2s }
  - { label: missed, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: settled, after: 60s, read: { keys: key-1..key-50, via: node-3, direct: true } }
