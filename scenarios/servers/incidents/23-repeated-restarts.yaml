# Its peers must not keep a descriptor or a thread for each of its processes.
format: 1
about: a node restarts again and again
checkup: { needs: [kills] }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: 4
    steps:
      - { after: 6s, crash: { target: last-node, of: process }, for: 1s }
  - { label: T2, wait: 6s }
