# yaml-language-server: $schema=../schema.json
# The split votes of raft-split-5.yaml with one of the five servers down.
format: 1
name: raft-split-5-one-down
extends: raft-split-10-one-down.yaml
network: { latency: 5ms }
measure:
  split: { expect: { share: 1.4%, within: 0.0035 } }
