# yaml-language-server: $schema=../schema.json
# The election of raft-wan.yaml with one of the five servers down.
format: 1
name: raft-wan-one-down
extends: raft-wan.yaml
timeline:
  - { label: elected, remove: true }
  - { label: fail, at: 0s, crash: node-5 }
  - { label: elected, when: { leader: any } }
measure:
  election:
    expect:
      - { mean: 468.6ms, p50: 423ms, p90: 562ms, within: 3% }
      - { p99: 1005ms, p99.9: 1385ms, within: 10% }
