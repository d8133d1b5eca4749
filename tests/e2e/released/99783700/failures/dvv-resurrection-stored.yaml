# on node-1, which had applied the delete (client-1/2) of key-10, a repair brought back the older write of "client-1/1".
# Shrunk to 2 nodes, 1 key, 1 fault, 3 steps (from 3 nodes, 10 keys, 1 fault, 4 steps), 272 runs.
# Found in dvv.yaml with seed 1.
format: 1
name: dvv
seed: 1
profile: documented
cluster: { nodes: 2 }
membership: { remove-after: never }
versions: dvv
sync: { merkle: { period: 2s } }
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-10 } }  # 0.000s: write key-10
  - { label: nemesis-crash-1, crash: node-2, for: 4s }  # 0.004s: node-2 crashes
  - { label: forget-10, delete: { keys: key-10 } }  # 0.004s: delete key-10
check: [no-resurrection]
tombstones: { rule: grace, grace: 2s }
found:
  signature: no-resurrection-unbroken-ba4996b7
  broke: no-resurrection
  code: "stored-by-repair"
  role: unbroken
  says: "on node-1, which had applied the delete (client-1/2) of key-10, a repair brought back the older write of \"client-1/1\""
  scenario: "dvv.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
