# yaml-language-server: $schema=../schema.json
# The ring of ring-balance-10.yaml with 100 points for each node, and enough partitions to show its
# smaller spread.
format: 1
name: ring-balance-100
extends: ring-balance-10.yaml
trials: 100
cluster: { partitions: 16000, placement: { ring: { vnodes: 100 } } }
measure:
  deviation: { expect: { mean: 9.97% } }
  load: { expect: { p0.5: 0.76, p99.5: 1.28, within: 4% } }
