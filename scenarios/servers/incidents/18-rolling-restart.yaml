# A graceful stop has to keep the latest write, and those that are under way.
format: 1
about: the nodes restart one by one under load
checkup: { needs: [stops] }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: all-nodes
    steps:
      - { write: { keys: before-each-turn, via: each-node } }
      - { write: { keys: each-turn-1..each-turn-6, via: each-node }, background: true }
      - { after: 1ms, stop: { target: each-node, timeout: 10s }, for: 500ms }
      - { after: 1s, wait: converged }
