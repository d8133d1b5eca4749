# The others must not flood it with retries, and repair has to come to an end.
format: 1
about: a node is down in an idle cluster
checkup: { needs: [kills], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - { label: T1, after: 10s, crash: { target: last-node, of: process } }
  - { label: T2, write: { keys: key-1..key-6, via: first-node } }
  - { label: T3, after: 30s, end: T1 }
  - { label: T4, wait: converged }
  - { label: T5, wait: 30s }
