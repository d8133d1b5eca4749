# yaml-language-server: $schema=../schema.json
# Site down: a region with two zones loses power. Its nodes are removed, restart with their synced data, and
# rejoin.
format: 1
name: fault-site-down
extends: base.yaml
cluster: { nodes: 5 }
topology:
  sites:
    eu: [node-1..node-3, client-1]
    us: { kind: region }
    us-a: { within: us, nodes: node-4 }
    us-b: { within: us, nodes: node-5 }
  links: [{ between: [eu, us], latency: 20ms }]
timeline:
  - { label: dark, at: 5s, site-down: us, for: 60s }
  - { label: gone, when: { removed: node-4 } }
  - { label: more, write: key-11..key-20 }
  - { label: over, when: { ended: dark } }
  - { label: back, when: { joined: node-5 } }
expect:
  metrics: { members-removed: { equals: 2 } }
