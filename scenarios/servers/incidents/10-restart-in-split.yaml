# Each side has writes that the other lacks, and must not take itself for the whole cluster.
format: 1
about: all nodes restart during a split
checkup: { needs: [cluster-kills, splits], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-half], [others]] }
  - { label: T2, after: noticed, write: { keys: key-1..key-6, via: last-node } }
  - { label: T3, write: { keys: key-7..key-12, via: first-node } }
  - { label: T4, crash: { target: nodes, of: process }, for: 200ms, may-miss: true }
  - { label: T5, after: noticed, end: T1 }
