# The sides may have forgotten each other by the heal. The later of two writes has to win.
format: 1
about: both sides of a long split take writes
checkup: { needs: [splits], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-4 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-half], [others]] }
  - { label: T2, after: noticed, write: { keys: [key-1..key-2, both-1..both-8], via: last-node } }
  - { label: T3, after: 1s, write: { keys: [both-1..both-16], via: first-node } }
  - { label: T4, after: 1s, write: { keys: both-9..both-16, via: last-node } }
  - { label: T5, delete: { keys: key-3..key-4, via: first-node } }
  - { label: T6, read: { keys: both-1..both-4, via: last-node } }
  - { label: T7, after: forgotten, end: T1 }
