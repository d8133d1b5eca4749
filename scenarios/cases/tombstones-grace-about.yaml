# yaml-language-server: $schema=../schema.json
# Node-3 is down for slightly longer than the grace period, and the tombstones still win. The period starts at
# the deletes, which follow the crash, and nodes collect only four times per period. So the other two still
# hold the tombstones when node-3 compares.
format: 1
name: case-tombstones-grace-about
extends: tombstones-grace-below.yaml
timeline:
  - { label: restart, at: 28s }
