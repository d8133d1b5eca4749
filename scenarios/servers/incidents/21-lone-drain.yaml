# The node may wait or refuse until the heal. It must not exit successfully with the only copy of a write.
format: 1
about: a lone node takes writes and is drained
checkup: { needs: [scale-in, partitions, leave], nodes: 3 }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-node], [others]] }
  - { label: T2, after: forgotten, write: { keys: lone-1..lone-6, via: last-node } }
  - { label: T3, leave: { target: last-node, keep-replicas: true, timeout: 1m }, may-miss: true }
  - { label: T4, after: 10s, end: T1 }
