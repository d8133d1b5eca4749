# node-2 served partition-3 as if repaired since 9.222s, then answered a direct read of key-45 at node-2 with NOT FOUND, older than the write of "client-1/1" acknowledged at 3.006s.
# Shrunk to 3 nodes, 1 key, 1 fault, 3 steps (from 3 nodes, 60 keys, 1 fault, 10 steps), 745 runs.
# Found in builtin:fuzz/partition-rejoin.yaml with seed 3.
format: 1
name: partition-rejoin
seed: 3
profile: documented
membership: { interval: 1s }
versions: timestamp
sync: none
client: { write: quorum, read: quorum }
timeline:
  - { label: nemesis-crash-2, crash: node-2, for: 6s }  # 0.000s: node-2 crashes
  - { label: grow-25, write: { keys: key-45 } }  # 0.000s: write key-45
  - { label: read-2, at: 10s, read: { keys: key-45, via: node-2, direct: true } }  # 10.000s: read key-45 at node-2: NOT FOUND
check: [no-stale-read-after-repair]
found:
  signature: no-stale-read-after-repair-renewed-0dcef811
  broke: no-stale-read-after-repair
  code: "never-repaired"
  role: renewed
  says: "node-2 served partition-3 as if repaired since 9.222s, then answered a direct read of key-45 at node-2 with NOT FOUND, older than the write of \"client-1/1\" acknowledged at 3.006s"
  scenario: "builtin:fuzz/partition-rejoin.yaml"
  seed: 3
  flags: "--sync none"
  minimal: true
  rejoin: 0.1.0
  commit: 71a3cc35a4de
