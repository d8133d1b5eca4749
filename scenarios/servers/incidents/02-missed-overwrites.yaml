# Nobody notices the outage, and the node has the same keys as before.
format: 1
about: a node briefly misses overwrites
checkup: { needs: [kills], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, write: { keys: key-1..key-12, via: first-node } }
  - { label: T3, after: 500ms, end: T1 }
