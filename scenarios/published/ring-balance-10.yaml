# yaml-language-server: $schema=../schema.json
# Load on a consistent-hash ring with 10 points for each node: its standard deviation, and the
# interval that holds 99% of the nodes. The paper has 1,000 nodes and measures arcs exactly. Here 50
# nodes share 5,000 partitions, which adds a little noise.
format: 1
name: ring-balance-10
published: { source: 'Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash Algorithm", 2014' }
trials: 200
cluster: { nodes: 50, partitions: 5000, replication: 1, placement: { ring: { vnodes: 10 } } }
membership: { detector: none }
timeline:
  - { label: founded, at: 10ms, wait: true }
measure:
  deviation: { metric: load-deviation-ppm, predict: ring-balance, expect: { mean: 31.52%, within: 5% } }
  load: { load: nodes, expect: { p0.5: 0.37, p99.5: 1.98, within: 8% } }
limits: { settle: 1ms }
