# yaml-language-server: $schema=../schema.json
# Split votes among five servers, when the latency is 5% of the range of election timeouts.
format: 1
name: raft-split-5
extends: raft-split-10.yaml
network: { latency: 5ms }
measure:
  split: { expect: { share: 0.12%, within: 0.001 } }
