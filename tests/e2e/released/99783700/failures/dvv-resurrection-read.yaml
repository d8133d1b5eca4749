# a read of key-8 at level quorum through node-2 returned "client-1/7", although its delete (client-1/8) had been acknowledged at 0.034s, before the read was invoked at 4.009s.
# Shrunk to 3 nodes, 7 keys, 1 fault, 4 steps (from 3 nodes, 10 keys, 1 fault, 4 steps), 1284 runs.
# Found in dvv.yaml with seed 1.
format: 1
name: dvv
seed: 1
profile: documented
membership: { remove-after: never }
versions: dvv
sync: { merkle: { period: 2s } }
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: [key-1..key-6, key-8] } }  # 0.000s: write key-1..key-6, key-8 (7 keys)
  - { label: nemesis-crash-1, crash: node-2, for: 3s }  # 0.030s: node-2 crashes
  - { label: forget-8, delete: { keys: key-8 } }  # 0.030s: delete key-8
  - { label: look, at: 4s, read: { keys: [key-4..key-5, key-8] } }  # 4.000s: read key-4, key-5, key-8 (3 keys): found
check: [no-resurrection]
tombstones: { rule: grace, grace: 2s }
found:
  signature: no-resurrection-restarted-f0e3fe23
  broke: no-resurrection
  code: "read"
  role: restarted
  says: "a read of key-8 at level quorum through node-2 returned \"client-1/7\", although its delete (client-1/8) had been acknowledged at 0.034s, before the read was invoked at 4.009s"
  scenario: "dvv.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
