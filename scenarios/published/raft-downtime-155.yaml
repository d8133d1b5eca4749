# yaml-language-server: $schema=../schema.json
# The crash of raft-downtime-300.yaml with election timeouts of 150 to 155 ms.
format: 1
name: raft-downtime-155
extends: raft-downtime-300.yaml
raft: { election: 150ms..155ms }
measure:
  downtime: { expect: { mean: 345ms, p50: 287ms } }
