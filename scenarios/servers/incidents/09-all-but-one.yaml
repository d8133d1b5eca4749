# The remaining node still remembers how far it had read from peers that have since compacted their logs.
format: 1
about: all nodes but one restart
checkup: { needs: [cluster-kills, partitions], nodes: 3 }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - { label: T1, workload: { keys: key-1..key-6, operations: 60, clients: 1, mix: { write: 100% }, value-size: 4KiB } }
  - { label: T2, after: 10s, crash: { target: all-but-last, of: process }, for: 200ms }
  - { label: T3, partition: [[last-node], [others]] }
  - { label: T4, after: noticed, write: { keys: new-1..new-6, via: first-node } }
  - { label: T5, after: 3s, end: T3 }
