# yaml-language-server: $schema=../schema.json
# Node-3 returns with an empty disk. Hints restore the writes that it missed, but none of its earlier data.
format: 1
extends: hints-short-outage.yaml
cluster: { rebalance-delay: 20s } # it rejoins before the map drops it
timeline:
  - { label: change, overwrite: { keys: key-1..key-10, clients: 2 } }
  - { label: back, restart: { target: node-3, wipe: true } }
  - { label: look, read: { keys: key-1..key-10, via: node-3, direct: true }, expect: value }
expect:
  violates: [replicas-converge]
  metrics:
    hints-stored: { at-least: 20 }
    hints-delivered: { at-least: 20 }
    stale-reads: { equals: 0 }
