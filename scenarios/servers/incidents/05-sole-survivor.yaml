# The node that was repaired becomes a source of repair, and has to hold its share alone.
format: 1
about: a node catches up, then the others fail
checkup: { needs: [kills], nodes: 2, repair: true }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - { label: T1, crash: { target: last-node, of: process } }
  - { label: T2, write: { keys: [key-1..key-3, new-1..new-6], via: first-node } }
  - { label: elected, after: noticed, write: missed-1..missed-12, needs: redundancy-returns }
  - { label: T3, after: 2s, end: T1 }
  - { label: T4, wait: converged }
  - label: T5
    for-each: all-but-last
    steps:
      - { label: each-turn-down, crash: { target: each-node, of: process } }
      - { read: { keys: new-1..new-6, via: last-node } }
      - { write: { keys: each-turn-1..each-turn-3, via: last-node } }
      - { end: each-turn-down }
      - { wait: converged }
  - { label: settled, after: forgotten, wait: true, needs: writes-resume }
  - label: resumed
    for-each: all-servers
    steps:
      - { write: { keys: resumed-each-turn-1..resumed-each-turn-2, via: each-node, clients: 1 }, needs: writes-resume }
  # The others now need the node that missed writes.
  - { label: again, after: 1s, crash: { target: middle-minority, of: process }, needs: redundancy-returns }
  - { label: failed-over, after: forgotten, wait: true, needs: redundancy-returns }
  - label: still
    for-each: all-servers
    steps:
      - { write: { keys: still-each-turn-1..still-each-turn-2, via: each-node, clients: 1 }, needs: redundancy-returns }
  - { label: back, after: 1s, end: again }
