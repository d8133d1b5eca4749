# Keys change while they move.
format: 1
about: a node joins during writes
checkup: { needs: [scale-out] }
timeline:
  - { label: T0, write: key-1..key-18 }
  - { label: formed, wait: converged }
  - { label: T1, join: spare-node }
  - { label: T2, write: { keys: key-1..key-12, via: first-node, every: 1s } }
  - { label: T3, delete: { keys: key-13..key-15, via: first-node } }
