# yaml-language-server: $schema=../schema.json
# Hold: a write to node-3 is delayed while later messages overtake it. The other two nodes acknowledge it, so
# a direct read of node-3 is stale until it arrives.
format: 1
name: fault-hold
extends: base.yaml
timeline:
  - { label: trap, at: 5s, hold: { target: node-3, message: ReplicaWrite, behind: 10, at-most: 100ms } }
  - { label: more, write: { keys: key-11, via: node-1 }, expect: ok }
  - { label: early, after: 30ms, read: { key: key-11, via: node-3, direct: true }, expect: not-found }
  - { label: late, after: 1s, read: { key: key-11, via: node-3, direct: true }, expect: value }
