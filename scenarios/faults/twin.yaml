# yaml-language-server: $schema=../schema.json
# Twin: a second machine with node-2's id starts on an empty disk. To the leader it looks like node-2 after
# losing its disk, so it gets the next incarnation. The first node-2 learns that it is superseded and halts.
# The two never vote under one identity.
format: 1
name: fault-twin
extends: base.yaml
timeline:
  - { label: twin, at: 5s, twin: { target: node-2, disk: empty } }
  - { label: gone, when: { removed: node-2 } }
  - { label: taken, when: { joined: node-2 } }
  - { label: halted, when: { crashed: node-2 } }
expect:
  metrics: { members-removed: { equals: 1 } }
