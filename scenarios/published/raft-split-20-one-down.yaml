# yaml-language-server: $schema=../schema.json
# The split votes of raft-split-20.yaml with one of the five servers down.
format: 1
name: raft-split-20-one-down
extends: raft-split-10-one-down.yaml
network: { latency: 20ms }
measure:
  split: { expect: { share: 18.08%, within: 0.012 } }
