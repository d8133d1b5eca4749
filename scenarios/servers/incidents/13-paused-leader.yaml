# The old leader wakes up with requests in its queue, after another has taken over.
format: 1
about: the leader is paused during writes
checkup: { needs: [pauses, leader], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-4 }
  - { label: formed, wait: converged }
  - label: T1
    workload: { keys: key-1..key-4, for: 9s, think: 100ms..500ms, mix: { read: 50%, write: 50% } }
    background: true
  - { label: T2, after: 1s, pause: leader, for: 6s, may-miss: true }
  - { label: T3, wait: 8s }
