# Slow syncs make writes overlap with each other, and with background work.
format: 1
about: clients compete while the disks are slow
checkup: { needs: [slow-disks] }
timeline:
  - { label: T0, write: key-1..key-4 }
  - { label: formed, wait: converged }
  - { label: T1, slow-disk: { target: nodes, extra: 5ms..50ms }, may-miss: true }
  - label: T2
    workload: { keys: key-1..key-4, operations: 90, mix: { read: 30%, write: 70% }, value-size: 8KiB }
  - { label: T3, end: T1 }
