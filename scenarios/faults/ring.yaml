# yaml-language-server: $schema=../schema.json
# Ring: each of five nodes reaches only its two neighbours. The leader and its neighbours are a majority, so
# the cluster continues, and the two nodes that do not hear the leader cannot depose it.
format: 1
name: fault-ring
extends: base.yaml
cluster: { nodes: 5 }
timeline:
  - { label: ring, at: 5s, ring: {}, for: 8s }
  - { label: healed, when: { ended: ring } }
  - { label: later, when: { quiet: 2s }, write: { keys: key-11..key-20, level: quorum }, expect: ok }
expect:
  metrics: { elections: { equals: 1 }, members-removed: { equals: 0 }, dropped-messages: { at-least: 100 } }
