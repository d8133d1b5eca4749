# yaml-language-server: $schema=../schema.json
# T0 to T5 with sets under load. While node-3 is away, clients add and remove elements of a small domain,
# evenly over time and keys. They read first, so they remove only elements that they have seen.
format: 1
extends: ../base.yaml
cluster: { clients: 2 }
versions: hlc
conflict: set
sync: merkle
client: { write: quorum, read: quorum, read-first: true }
timeline:
  - { label: T0, remove: true }
  - { label: T3, remove: true }
  - { label: T5, remove: true }
  - label: load
    at: 20s
    workload:
      keys: key-1..key-20
      for: 50s
      clients: 2
      mix: { read: 40%, add: 40%, discard: 20% }
      elements: 5
      rate: 10/s
      arrivals: even
    background: true
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T6, when: { quiet: 5s }, read: { keys: key-1..key-20 } }
check: [acknowledged-writes-survive, replicas-converge, sets-keep-elements]
