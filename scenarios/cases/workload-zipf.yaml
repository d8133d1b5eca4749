# yaml-language-server: $schema=../schema.json
# T0 to T5 under an open-loop load of 40 operations a second, mostly on a few keys, while node-3 dies, is
# removed and returns. The load does not slow down with the cluster: operations queue while their client is
# busy.
format: 1
extends: ../base.yaml
cluster: { clients: 4 }
versions: timestamp
sync: rejoin-sync
client: { write: quorum, read: quorum }
timeline:
  - label: load
    at: 20s
    workload:
      keys: key-1..key-100
      for: 50s
      clients: 4
      mix: { read: 50%, write: 45%, delete: 5% }
      popularity: { zipf: 0.99 }
      value-size: 16B..256B
      rate: 40/s
    background: true
  - { label: T5, expect: value }
check: [acknowledged-writes-survive, no-stale-read-after-repair, replicas-converge]
expect:
  metrics:
    operations: { at-least: 1800 }
    failed-operations: 0
    unavailable-ns: { at-most: 10s }
