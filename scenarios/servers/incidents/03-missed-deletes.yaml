# Tombstones may expire, or be compacted away, before the node has seen them.
format: 1
about: a node misses deletes for over a minute
checkup: { needs: [kills], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, after: 1s, delete: { keys: key-1..key-8, via: first-node } }
  - label: T3
    after: forgotten
    workload: { keys: long-1..long-2, operations: 12, clients: 1, mix: { write: 100% }, value-size: 100KiB, via: first-node }
  - { label: T4, after: 2s, end: T1 }
