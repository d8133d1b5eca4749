# yaml-language-server: $schema=../schema.json
# How long can an outage last before hints alone no longer repair a node?

# rejoin compare scenarios/compare/hint-window.yaml --sync hinted-handoff,hinted-handoff+merkle --set sync.hinted-handoff.window=30s --vary timeline.back.after=5s,15s,60s
format: 1
extends: base.yaml
sync: { hinted-handoff: { window: 30s }, merkle: {} }
# The node is never removed, because hints for a non-member would go to the new owners of its keys.
membership: { failures: 1000 }
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, after: 1s, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: back, after: 60s, restart: node-3 }
  # Unresponsive owners are retried every 10 s.
  - { label: settled, after: 30s, read: { keys: key-1..key-50, via: node-3, direct: true } }
