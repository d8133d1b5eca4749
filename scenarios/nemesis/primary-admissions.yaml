# yaml-language-server: $schema=../schema.json
# A primary's request to add a follower to the in-sync set is held up while that follower loses its
# data, as in KAFKA-14139.
format: 1
name: nemesis-primary-admissions
cluster: { nodes: 3, partitions: 8 }
replicate: { primary: { lag: 3s, min-in-sync: 2 } }
membership: { remove-after: never, failures: 1000 }
timeline:
  - { at: 1s, crash: node-3, for: 7s }
  - { at: 2s, write: key-1..key-24, background: true }
  - { at: 7900ms, clog: { from: node-1, to: node-2, one-way: true }, for: { pick: 2s..3s } }
  - { at: 9s, restart: { target: node-3, wipe: data } }
  - { cut: { from: node-1, to: node-3 }, for: 3s }
check: [admissions-justified, in-sync-replicas-complete]
