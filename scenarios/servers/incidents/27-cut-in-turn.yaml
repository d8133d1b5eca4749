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
      - { after: noticed, end: each-turn-cut }
      - { after: 1s, wait: converged }
  - { label: settled, after: forgotten, wait: true, needs: writes-resume }
  - label: resumed
    for-each: all-servers
    steps:
      - { write: { keys: resumed-each-turn-1..resumed-each-turn-2, via: each-node, clients: 1 }, needs: writes-resume }
