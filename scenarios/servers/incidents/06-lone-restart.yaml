# No other replica can hide what the node loses, or tell it what it has missed.
# The large writes may start a compaction, during which the small ones go on.
format: 1
about: a lone node takes writes and restarts
checkup: { needs: [kills, partitions], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-8 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-node], [others]] }
  - { label: T2, after: noticed, write: { keys: key-1..key-8, via: first-node } }
  - label: T3
    workload: { keys: long-1..long-2, operations: 12, clients: 1, mix: { write: 100% }, value-size: 100KiB, via: last-node }
  - { label: slow, slow-disk: { target: last-node, extra: 40ms..80ms }, for: 2s, may-miss: true, needs: slow-disks }
  - { label: T4, write: { keys: lone-1..lone-30, via: last-node, clients: 2, every: 10ms } }
  - { label: T5, read: { keys: key-1..key-4, via: last-node } }
  - { label: T6, after: 1s, crash: { target: last-node, of: process }, for: 200ms }
  - { label: T7, after: noticed, end: T1 }
