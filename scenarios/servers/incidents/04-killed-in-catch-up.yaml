# The node must not take a partial repair for a complete one.
format: 1
about: a node is killed while it catches up
checkup: { needs: [kills], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, write: { keys: new-1..new-24, via: first-node, value-size: 4KiB } }
  - { label: T3, end: T1 }
  - label: T4
    crash-at: { target: last-node, of: process, boundary: after-sync, nth: 3, down: 200ms }
    for: 5s
    may-miss: true
  - { label: T5, wait: 5s }
