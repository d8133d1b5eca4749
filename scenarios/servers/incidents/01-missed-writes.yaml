# The others notice that a node is dead, and then create, overwrite and delete keys.
format: 1
about: a node returns after missing writes
checkup: { needs: [kills], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, after: noticed, write: { keys: [new-1..new-6, key-1..key-4], via: first-node } }
  - { label: T3, delete: { keys: key-5..key-8, via: first-node } }
  - { label: T4, after: 1s, end: T1 }
