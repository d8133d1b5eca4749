# A torn record ends the log. The node writes more behind it, and then has to read the log again.
# A power failure tears a write only now and then, so this happens several times.
format: 1
about: power fails inside a large write
checkup: { needs: [power-loss] }
timeline:
  - { label: T0, write: key-1..key-3 }
  - { label: formed, wait: converged }
  - { label: T1, partition: [[last-node], [others]], needs: partitions }
  - label: T2
    for-each: 16
    steps:
      - { crash-at: { target: last-node, boundary: during-sync, down: 200ms }, for: 1s, may-miss: true }
      - { write: { keys: long-each-turn, via: last-node, value-size: 40KiB } }
      - { after: 1s, write: { keys: after-each-turn, via: last-node } }
  - { label: T3, crash: last-node, for: 200ms }
  - { label: T4, after: 1s, end: T1 }
