# yaml-language-server: $schema=../schema.json
# Bridge: four nodes split into two halves that share only the leader. The leader keeps its majority, so there
# is no removal and no election. But writes through node-2 do not reach the other half.
format: 1
name: fault-bridge
extends: base.yaml
cluster: { nodes: 5 }
timeline:
  - { label: split, at: 5s, bridge: { over: leader }, for: 10s }
  - { label: meanwhile, after: 2s, write: { keys: key-11..key-40, via: node-2, level: one } }
  - { label: healed, when: { ended: split } }
expect:
  metrics: { elections: { equals: 1 }, members-removed: { equals: 0 }, dropped-messages: { at-least: 1 } }
