# The overwrites may have caused a compaction, whose new files have to be durable too.
# A power failure keeps a random part of what is not synced, so this happens twice.
format: 1
about: all nodes lose power after many writes
checkup: { needs: [cluster-power-loss] }
timeline:
  - { label: T0, write: key-1..key-6 }
  - { label: formed, wait: converged }
  - label: T1
    for-each: 2
    steps:
      - workload: { keys: key-1..key-6, operations: 36, clients: 1, mix: { write: 100% }, value-size: 32KiB }
      - { after: 10s, write: each-turn-1..each-turn-18 }
      - { delete: key-1..key-2 }
      - { crash: nodes, for: 1s, may-miss: true }
      - { after: 1100ms, wait: converged }
