# yaml-language-server: $schema=../schema.json
# A second process with node-3's id starts on an empty disk while the first is running, and replaces it. The
# first learns that it is superseded, and halts.
format: 1
name: case-twins
extends: base.yaml
timeline:
  - { label: twin, at: 5s, twin: { target: node-3, disk: empty } }
  - { label: joined, when: { joined: node-3 } }
  - { label: after, at: 20s, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, level: one, clients: 4 } }
check: [acknowledged-writes-survive, linearizable, merge-never-regresses, no-stale-read-after-repair, replicas-converge]
