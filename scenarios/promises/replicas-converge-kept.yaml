# yaml-language-server: $schema=../schema.json
# Node-3 and then node-2 miss writes in undetected cuts, and node-1 is power-cycled. The stale nodes never
# left, so no return triggers their repair. Periodic passes find the differences.
format: 1
name: promise-replicas-converge
extends: base.yaml
sync: { merkle: { source: quorum, period: 1s } }
timeline:
  - { label: cut-3, at: 4s, isolate: node-3, for: 1s }
  - { label: missed-3, overwrite: { keys: key-1..key-20, clients: 4, via: node-1 } }
  - { label: cut-2, at: 8s, isolate: node-2, for: 1s }
  - { label: missed-2, overwrite: { keys: key-21..key-40, clients: 4, via: node-1 } }
  - { label: cycle-1, at: 12s, restart: node-1 }
  - { label: read, at: 20s, read: { keys: key-1..key-40, clients: 4 } }
limits: { settle-quiet: 3s }
check: [replicas-converge]
