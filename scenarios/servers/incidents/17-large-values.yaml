# A value may exceed a limit of the repair, or of the code that reads the log.
format: 1
about: a node misses large values
checkup: { needs: [kills, large-values] }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - { label: T1, write: { keys: long-1..long-4, value-size: 100KiB } }
  - { label: T2, crash: { target: last-node, of: process } }
  - { label: T3, write: { keys: huge-1..huge-2, via: first-node, value-size: 1100KiB } }
  - { label: T4, after: 1s, end: T2 }
