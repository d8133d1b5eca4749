# A handoff begins as soon as the nodes see each other, and is cut off. The heals have different lengths.
# In the end the split moves, so that the nodes hear of a peer that they cannot reach.
# TCP may still be backing off from one cut during the next, which then drops nothing.
format: 1
about: a split heals briefly and returns
checkup: { needs: [splits], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: [1s, 2s, 3s]
    steps:
      - { label: each-turn-split, partition: [[last-half], [others]], may-miss: true }
      - { after: noticed, write: { keys: each-turn-1..each-turn-18, via: last-node } }
      - { after: 1s, end: each-turn-split }
      - { wait: each-value }
  - { label: T2, partition: [[last-half], [others]], may-miss: true }
  - { label: T3, after: noticed, write: { keys: new-1..new-18, via: last-node } }
  - { label: T4, after: 1s, end: T2 }
  - { label: T5, partition: [[first-node], [others]], for: noticed, may-miss: true }
  - { label: T6, wait: noticed }
