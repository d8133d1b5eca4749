# Whichever node leads, or owns a key, gets writes before it notices that it is alone. The others
# then replace it, and must not discard what it has acknowledged.
format: 1
about: each node in turn is cut off during writes
checkup: { needs: [partitions], nodes: 2 }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: all-nodes
    steps:
      - { label: each-turn-cut, partition: [[each-node], [others]], may-miss: true }
      - { write: { keys: each-turn-1..each-turn-6, via: each-node } }
      - { after: noticed, write: missed-each-turn-1..missed-each-turn-12, needs: redundancy-returns }
      - { after: noticed, end: each-turn-cut }
      - { after: 1s, wait: converged }
  - { label: settled, after: forgotten, wait: true, needs: writes-resume }
  - label: resumed
    for-each: all-servers
    steps:
      - { write: { keys: resumed-each-turn-1..resumed-each-turn-2, via: each-node, clients: 1 }, needs: writes-resume }
  # The others now need a node that has missed writes. A new leader may repair what the old one had
  # given up on, so this happens twice.
  - { label: again, after: 1s, partition: [[middle-minority], [others]], may-miss: true, needs: redundancy-returns }
  - { label: failed-over, after: forgotten, wait: true, needs: redundancy-returns }
  - label: still
    for-each: all-servers
    steps:
      - { write: { keys: still-each-turn-1..still-each-turn-2, via: each-node, clients: 1 }, needs: redundancy-returns }
  - { label: back, after: 1s, end: again }
  - { label: rested, after: forgotten, wait: true, needs: redundancy-returns }
  - label: whole
    for-each: all-servers
    steps:
      - { write: { keys: whole-each-turn-1..whole-each-turn-2, via: each-node, clients: 1 }, needs: redundancy-returns }
  - { label: last, after: 1s, partition: [[last-minority], [others]], may-miss: true, needs: redundancy-returns }
  - { label: failed-over-again, after: forgotten, wait: true, needs: redundancy-returns }
  - label: final
    for-each: all-servers
    steps:
      - { write: { keys: final-each-turn-1..final-each-turn-2, via: each-node, clients: 1 }, needs: redundancy-returns }
  - { label: healed, after: 1s, end: last }
