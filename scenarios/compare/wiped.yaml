# yaml-language-server: $schema=../schema.json
# A node returns with an empty disk. What does it cost to restore all its data?

# rejoin compare scenarios/compare/wiped.yaml --sync none,hook-copy,rejoin-sync,merkle,digest-list --vary timeline.back.restart.wipe=false,true
format: 1
extends: base.yaml
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: back, after: 10s, restart: { target: node-3, wipe: true } }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-200, via: node-3, direct: true } }
