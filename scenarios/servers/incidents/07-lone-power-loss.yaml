# A write that the node acknowledges alone has to be on its disk.
format: 1
about: a lone node takes writes and loses power
checkup: { needs: [power-loss, partitions], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-node], [others]] }
  - { label: T2, after: noticed, write: { keys: [key-1..key-3, lone-1..lone-6], via: last-node } }
  - { label: T3, delete: { keys: key-4, via: last-node } }
  - { label: T4, crash: last-node, for: 200ms }
  - { label: T5, after: 2s, end: T1 }
