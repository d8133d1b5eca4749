# yaml-language-server: $schema=../schema.json
# The experiment of pbs-ssd.yaml with the write latencies of spinning disks (LNKD-DISK).
format: 1
name: pbs-disk
extends: pbs-ssd.yaml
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
  consistent: { expect: { share: 43.9% } }
