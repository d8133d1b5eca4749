# yaml-language-server: $schema=../schema.json
# Deleted keys return after an outage of twice the grace period. The other nodes have collected the
# tombstones, so the old values of node-3 look new.
# A comparison in both directions spreads them; one that only pulls leaves them on node-3.
format: 1
name: case-tombstones-grace-above
extends: tombstones-grace-below.yaml
timeline:
  - { label: restart, at: 45s }
expect:
  violates: [acknowledged-writes-survive, no-resurrection, replicas-converge]
  metrics:
    tombstones-collected: { at-least: 40, at-most: 40 } # on two nodes; node-3 never had any
    resurrections: 20
# core: `rejoin list scenarios` shows this file by default.
