# yaml-language-server: $schema=../schema.json
# Site isolated: no traffic enters or leaves a region for eight seconds, which is too short for its nodes to
# be removed. The other regions continue without it.
format: 1
name: fault-site-isolated
extends: base.yaml
cluster: { nodes: 5 }
topology:
  sites: { eu: [node-1..node-3, client-1], us: [node-4, node-5] }
  links: [{ between: [eu, us], latency: 20ms }]
timeline:
  - { label: apart, at: 5s, site-down: { site: us, mode: isolate }, for: 8s }
  - { label: meanwhile, after: 2s, write: { keys: key-11..key-20, level: quorum } }
  - { label: over, when: { ended: apart } }
expect:
  metrics: { members-removed: { equals: 0 }, dropped-messages: { at-least: 50 } }
