# Not linearizable: client-2 read "client-2/51" from key-1 at 4.415s, after the write of "client-2/67" was acknowledged at 3.681s.
# Shrunk to 2 nodes, 2 keys, 1 fault, 2 steps (from 3 nodes, 2 keys, 8 faults, 9 steps), 656 runs.
# Found in scenario.yaml with seed 2.
format: 1
name: store
seed: 2
profile: documented
cluster:
  nodes: 2
  clients: 4
  system: { handler: { command: "python3 node.py", folder: ../../../.. } }
disk: { sync: 1ms..50ms }
client: { try-timeout: 200ms }
timeline:
  -
    label: load  # 0.000s: workload of 5s on key-1, key-2, selected operations only: 13 of 16 no answer
    workload:
      keys: key-1..key-2
      for: 5s
      clients: 4
      mix: { write: 30%, read: 70% }
      think: 1ms..50ms
      keep: [client-2/46, client-2/49..52, client-2/57..60, client-2/65..71]
  - { label: nemesis-loss-1, at: 0s, loss: 26.1914% }  # 0.000s: 26.1914% of datagrams are lost
check: [linearizable]
found:
  signature: linearizable-f7de094b
  broke: linearizable
  code: "unexplained-read"
  says: "Not linearizable: client-2 read \"client-2/51\" from key-1 at 4.415s, after the write of \"client-2/67\" was acknowledged at 3.681s"
  scenario: "scenario.yaml"
  seed: 2
  minimal: true
  rejoin: 0.1.0
  commit: 71a3cc35a4de
