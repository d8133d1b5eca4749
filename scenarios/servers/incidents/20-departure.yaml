# The others have claimed to be repaired, and now gain keys that they lack.
format: 1
about: a node leaves after the others restart
checkup: { needs: [scale-in, kills], nodes: 3 }
timeline:
  - { label: T0, write: key-1..key-24 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: all-but-last
    steps:
      - { crash: { target: each-node, of: process }, for: 200ms }
      - { after: 500ms, wait: converged }
  - { label: T2, leave: { target: last-node, keep-replicas: true, timeout: 1m }, if-tolerated: true, may-miss: true }
  - { label: T3, write: { keys: new-1..new-12, via: first-node, every: 1s } }
