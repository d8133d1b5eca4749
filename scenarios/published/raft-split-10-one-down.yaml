# yaml-language-server: $schema=../schema.json
# The split votes of raft-split-10.yaml with one of the five servers down.
format: 1
name: raft-split-10-one-down
extends: raft-split-10.yaml
timeline:
  - { label: elected, remove: true }
  - { label: fail, at: 0s, crash: node-5 }
  - { label: elected, when: { leader: any } }
measure:
  split: { expect: { share: 5.23%, within: 0.007 } }
