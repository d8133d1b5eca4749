# yaml-language-server: $schema=../schema.json
# The same percentiles with LNKD-DISK. The slowest of three writes has a heavy tail, so its
# percentile is less certain than the others.
format: 1
name: pbs-latency-disk
extends: pbs-latency-ssd.yaml
network:
  links:
    - { from: client-1, latency: 0ms }
    - { to: client-1, latency: 0ms }
    - from: node-1 # it coordinates the writes
      latency:
        mixture:
          - { weight: 38, latency: { pareto: { minimum: 1050us, shape: 1.51 } } }
          - { weight: 62, latency: { exponential: 5464481ns } }
measure:
  write-1: { expect: { p99.9: 10.99ms, within: 5% } }
  write-2: { expect: { p99.9: 20.97ms, within: 5% } }
  write-3: { expect: { p99.9: 112.65ms, within: 10% } }
  read-3: { expect: { p99.9: 4.12ms, within: 5% } }
