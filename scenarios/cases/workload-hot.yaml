# yaml-language-server: $schema=../schema.json
# T0 to T5 under a closed-loop load. Each of four clients starts its next operation after a think time, and
# 90% of operations go to 10% of the keys. Quorum reads and writes stay linearizable throughout.
format: 1
extends: ../base.yaml
cluster: { clients: 4 }
versions: hlc
sync: rejoin-sync
client: { write: quorum, read: quorum }
timeline:
  - label: load
    at: 20s
    workload:
      keys: key-1..key-100
      operations: 2000
      clients: 4
      mix: { read: 50%, write: 50% }
      popularity: { hot: { share: 90%, of: 10% } }
      think: 20ms..100ms
    background: true
  - { label: T5, expect: value }
check: [linearizable, acknowledged-writes-survive, no-stale-read-after-repair, replicas-converge]
expect: { metrics: { operations: 2151, failed-operations: 0 } }
