# yaml-language-server: $schema=../schema.json
# Split votes among five servers, when the latency is 20% of the range of election timeouts.
format: 1
name: raft-split-20
extends: raft-split-10.yaml
network: { latency: 20ms }
measure:
  split: { expect: { share: 5.79%, within: 0.007 } }
