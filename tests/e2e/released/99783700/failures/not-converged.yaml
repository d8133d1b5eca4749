# at the end node-2 differs from the other replicas in 1 of 1 key: 1 missing.
# Shrunk to 3 nodes, 1 key, 1 fault, 2 steps (from 3 nodes, 20 keys, 1 fault, 2 steps), 117 runs.
# Found in converge.yaml with seed 1.
format: 1
name: converge
seed: 1
profile: documented
membership: { remove-after: never }
versions: timestamp
sync: read-repair
client: { write: quorum, read: quorum }
timeline:
  - { label: nemesis-crash-1, crash: node-2, for: 2s }  # 0.000s: node-2 crashes
  - { label: work-12, write: { keys: key-12 } }  # 0.000s: write key-12
check: [replicas-converge]
found:
  signature: replicas-converge-restarted-fb80a379
  broke: replicas-converge
  code: "missing"
  role: restarted
  says: "at the end node-2 differs from the other replicas in 1 of 1 key: 1 missing"
  scenario: "converge.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
