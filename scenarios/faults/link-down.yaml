# yaml-language-server: $schema=../schema.json
# Link down: the only link to node-3's site fails. The node is removed, learns of that when the link recovers,
# and rejoins.
format: 1
name: fault-link-down
extends: base.yaml
topology:
  sites: { eu: [node-1, node-2, client-1], us: node-3 }
  links: [{ between: [eu, us], latency: 20ms, name: atlantic }]
timeline:
  - { label: cut, at: 5s, link-down: atlantic, for: 60s }
  - { label: gone, when: { removed: node-3 } }
  - { label: more, write: key-11..key-20 }
  - { label: over, when: { ended: cut } }
  - { label: back, when: { joined: node-3 } }
expect:
  metrics: { members-removed: { equals: 1 }, dropped-messages: { at-least: 50 } }
