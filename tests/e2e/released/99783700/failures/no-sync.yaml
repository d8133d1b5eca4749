# node-1 served partition-51 as if repaired since 0.300s, then answered a direct read of key-30 at node-1 with NOT FOUND, older than the write of "client-1/4" acknowledged at 0.014s.
# Shrunk to 3 nodes, 4 keys, 2 faults, 7 steps (from 3 nodes, 60 keys, 9 faults, 18 steps), 1778 runs.
# Found in builtin:fuzz/partition-rejoin.yaml with seed 1.
format: 1
name: partition-rejoin
seed: 2
profile: documented
versions: timestamp
sync: none
client: { write: quorum, read: quorum }
timeline:
  - { label: overwrite-16, write: { keys: key-16 } }  # 0.000s: write key-16
  - { label: overwrite-19, write: { keys: key-19 } }  # 0.004s: write key-19
  - { label: nemesis-loss-1, loss: 12.3536% }  # 0.006s: 12.3536% of datagrams are lost
  - { label: overwrite-22, write: { keys: key-2 } }  # 0.006s: write key-2
  - { label: grow-10, write: { keys: key-30 } }  # 0.009s: write key-30
  - { label: power-cut, at: 300ms, restart: nodes }  # 0.300s: all nodes restart
  - { label: read-1, at: 301ms, read: { keys: key-30, via: node-1, direct: true } }  # 0.301s: read key-30 at node-1: NOT FOUND
check: [no-stale-read-after-repair]
limits: { audit: true }
found:
  signature: no-stale-read-after-repair-restarted-a1f43a3a
  broke: no-stale-read-after-repair
  code: "never-repaired"
  role: restarted
  says: "node-1 served partition-51 as if repaired since 0.300s, then answered a direct read of key-30 at node-1 with NOT FOUND, older than the write of \"client-1/4\" acknowledged at 0.014s"
  scenario: "builtin:fuzz/partition-rejoin.yaml"
  seed: 1
  flags: "--sync none"
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
