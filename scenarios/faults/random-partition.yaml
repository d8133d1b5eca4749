# yaml-language-server: $schema=../schema.json
# Random partition: for ten seconds, each link between nodes is cut with a probability of 40%. No acknowledged
# write is lost.
format: 1
name: fault-random-partition
extends: base.yaml
cluster: { nodes: 5 }
timeline:
  - { label: torn, at: 5s, random-partition: 40%, for: 10s }
  - { label: meanwhile, after: 1s, write: { keys: key-11..key-20, level: quorum } }
  - { label: healed, when: { ended: torn } }
expect:
  metrics: { dropped-messages: { at-least: 50 }, lost-writes: { equals: 0 } }
