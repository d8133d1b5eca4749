# yaml-language-server: $schema=../schema.json
# Crash at a boundary: node-1 loses power after sending a write to one of the two other replicas. It restarts
# a second later and repairs the lost data.
format: 1
name: fault-crash-at
extends: base.yaml
timeline:
  - { label: trap, at: 5s, crash-at: { target: node-1, boundary: after-send, message: ReplicaWrite, down: 1s } }
  - { label: more, write: { keys: key-11, via: node-1 }, background: true }
  - { label: repairing, when: { repair-started: node-1 } }
  - { label: repaired, when: { quiet: 3s }, read: { key: key-11, via: node-1, direct: true }, expect: value }
