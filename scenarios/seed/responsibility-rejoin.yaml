# yaml-language-server: $schema=../schema.json
# Responsibilities when a node rejoins: the coordinator updates the node. The application must repair its
# stale data, here by full sync.
format: 1
extends: rejoin-sync-freshest.yaml
timeline:
  - { label: T5, read: { key: { pick: key-101..key-150 } } }
