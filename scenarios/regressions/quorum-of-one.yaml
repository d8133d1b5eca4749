# yaml-language-server: $schema=../schema.json
# Lost heartbeats leave partition maps with only one owner each. A quorum must still be two of the three
# configured replicas, so that every later read includes the acknowledged adds.
format: 1
name: sets
seed: 1
profile: documented
membership: { interval: 1s, failures: 2 }
versions: hlc
conflict: set
sync: merkle
client: { write: quorum, read: quorum }
timeline:
  - { label: load, add: { keys: key-3..key-4, element: old } }
  - { label: grow, add: { keys: [key-1..key-4, key-1..key-4, key-1..key-4] } }
  - { label: ask, read: { keys: key-1..key-4 } }
  - { label: nemesis-loss-1, at: 0s, loss: 12.9442% }
  - { label: nemesis-loss-2, loss: 12.3338% }
check: [sets-keep-elements]
