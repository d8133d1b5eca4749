# yaml-language-server: $schema=../schema.json
# Cut: one direction of one link fails. The leader, node-1, cannot reach node-3, which still hears all other
# nodes. node-3 is removed, and cannot depose the leader.
format: 1
name: fault-cut
extends: base.yaml
timeline:
  - { label: cut, at: 5s, cut: { from: node-1, to: node-3 } }
  - { label: gone, when: { removed: node-3 } }
expect:
  metrics: { members-removed: { equals: 1 }, elections: { equals: 1 }, dropped-messages: { at-least: 50 } }
