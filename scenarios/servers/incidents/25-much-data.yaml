# A batch of repair that is limited only by its number of keys can exceed the size of a message.
format: 1
about: a node misses 20 MB of writes
checkup: { needs: [kills, large-values], nodes: 2, later: true }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, after: noticed, write: { keys: huge-1..huge-20, via: first-node, value-size: 1100KiB } }
  - { label: T3, after: 1s, end: T1 }
  - { label: T4, wait: converged, needs: replacements }
  - { label: T5, restart: { target: first-node, wipe: true }, if-tolerated: true, may-miss: true, needs: replacements }
