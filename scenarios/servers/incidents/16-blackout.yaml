# The overwrites may have caused a compaction, whose new files have to be durable too.
format: 1
about: all nodes lose power after many writes
checkup: { needs: [cluster-power-loss] }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - { label: T1, workload: { keys: key-1..key-6, operations: 40, clients: 1, mix: { write: 100% }, value-size: 32KiB } }
  - { label: T2, after: 10s, write: new-1..new-24 }
  - { label: T3, delete: key-1..key-2 }
  - { label: T4, crash: nodes, for: 1s, may-miss: true }
  - { label: T5, wait: 1s }
