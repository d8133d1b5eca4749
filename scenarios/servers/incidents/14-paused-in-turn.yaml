# One of them may be a leader, which wakes up with requests in its queue after another has taken over.
format: 1
about: each node in turn is paused during writes
checkup: { needs: [pauses, no-leader] }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: all-nodes
    steps:
      - { label: each-turn-pause, pause: each-node }
      - { write: { keys: each-turn-1, via: each-node }, client: client-1, background: true }
      - { after: 4s, write: { keys: [key-1, each-turn-2], via: next-node } }
      - { read: { keys: key-1, via: each-node }, client: client-1, background: true }
      - { after: 10ms, end: each-turn-pause }
      - { wait: 1s }
