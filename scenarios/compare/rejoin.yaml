# yaml-language-server: $schema=../schema.json
# A node misses 50 of 200 keys and returns. What does its repair cost, and what does it serve in the meantime?

# rejoin compare scenarios/compare/rejoin.yaml --sync none,hook-copy,rejoin-sync,merkle,hinted-handoff+merkle --vary gate=open,fence
format: 1
extends: base.yaml
membership: { remove-after: 0s } # also under presets that would keep the node
timeline:
  # It misses half of them during an undetected restart: hints are stored, and no hook runs.
  - { label: blip, at: 30s, crash: node-3, for: 2s }
  - { label: unnoticed, overwrite: { keys: key-1..key-25, clients: 4 } }
  - { label: up, when: { ended: blip }, read: { keys: key-1..key-25, via: node-3, direct: true, every: 10ms } }
  # It misses the rest after its removal: no hints are stored, and a hook runs when it rejoins.
  - { label: down, after: 10s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-26..key-50, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - { label: asked, when: { joined: node-3 }, read: { keys: key-26..key-50, via: node-3, direct: true, every: 10ms } }
  - { label: settled, after: 5s, wait: true }
expect: { violates: [no-stale-read] }
# core: `rejoin list scenarios` shows this file by default.
