# yaml-language-server: $schema=../schema.json
# The crash of raft-downtime-300.yaml with election timeouts of 150 to 200 ms.
format: 1
name: raft-downtime-200
extends: raft-downtime-300.yaml
raft: { election: 150ms..200ms }
measure:
  downtime: { expect: { mean: 156ms, p50: 146.5ms } }
