# The other stories spare proxies and coordinators, and the servers that store data behind a gateway.
format: 1
about: each node of the other roles is killed
checkup: { needs: [kills, other-roles] }
timeline:
  - { label: T0, write: key-1..key-12 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: other-nodes
    steps:
      - { label: each-turn-down, crash: { target: each-node, of: process } }
      - { write: [key-1..key-2, each-turn-1..each-turn-2] }
      - { after: 2s, end: each-turn-down }
      - { after: noticed, wait: converged }
  - { label: settled, after: forgotten, wait: true, needs: writes-resume }
  - label: resumed
    for-each: all-servers
    steps:
      - { write: { keys: resumed-each-turn-1..resumed-each-turn-2, via: each-node, clients: 1 }, needs: writes-resume }
