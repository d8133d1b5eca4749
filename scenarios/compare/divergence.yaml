# yaml-language-server: $schema=../schema.json
# At what share of changed keys does a full copy become cheaper than a comparison?

# rejoin compare scenarios/compare/divergence.yaml --sync rejoin-sync,merkle,digest-list --vary timeline.missed.overwrite.keys=key-1..key-5,key-1..key-50,key-1..key-150,key-1..key-500
format: 1
extends: base.yaml
timeline:
  - { label: load, write: { keys: key-1..key-500, clients: 4 } }
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-5, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-5, via: node-3, direct: true } }
