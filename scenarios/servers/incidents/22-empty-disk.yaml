# Its peers must not rely on what it had before.
format: 1
about: a node returns with an empty disk
checkup: { needs: [replacements], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-18 }
  - { label: formed, wait: converged }
  - { label: T1, restart: { target: last-node, wipe: true }, if-tolerated: true, may-miss: true }
  - { label: T2, write: { keys: key-1..key-6, via: first-node, every: 500ms } }
