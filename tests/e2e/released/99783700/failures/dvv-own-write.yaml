# a read of key-2 at level one through node-2 by client-1 returned "client-1/42", although the write of "client-1/45" had been acknowledged to it at 0.893s, earlier in the session.
# Shrunk to 2 nodes, 3 keys, 1 fault, 3 steps (from 3 nodes, 3 keys, 13 faults, 16 steps), 383 runs.
# Found in builtin:fuzz/siblings.yaml with seed 1.
format: 1
name: siblings
seed: 1
profile: documented
cluster: { nodes: 2, clients: 3 }
versions: dvv
sync: none
gate: fence
timeline:
  - { label: load, write: { keys: key-1 } }  # 0.000s: write key-1
  -
    label: fight  # 0.003s: workload of 1s on key-1..key-3, selected operations only
    workload:
      keys: key-1..key-3
      for: 1s
      clients: 3
      mix: { write: 37%, delete: 3%, read: 60% }
      think: 1ms..40ms
      keep: [client-1/41, client-1/44, client-1/48]
  - { label: cut, at: 830ms, cut: { from: node-1, to: nodes } }  # 0.830s: node-1 can no longer reach any node
check: [read-your-writes]
found:
  signature: read-your-writes-unbroken-08768d69
  broke: read-your-writes
  code: "old-version"
  role: unbroken
  says: "a read of key-2 at level one through node-2 by client-1 returned \"client-1/42\", although the write of \"client-1/45\" had been acknowledged to it at 0.893s, earlier in the session"
  scenario: "builtin:fuzz/siblings.yaml"
  seed: 1
  flags: "--set sync=none --set 'check=[read-your-writes]'"
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
