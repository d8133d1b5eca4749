# yaml-language-server: $schema=../../../schema.json
# A server's slow disk is still writing entries when it loses their leader and becomes a follower with no
# known leader. When the write completes, it replies to a leader that does not exist.
format: 1
name: no-leader
seed: 517
cluster:
  clients: 3
  system:
    library: libraft.so
    folder: ../../../../build/quick/systems
    settings: { election-timeout-ms: 150, heartbeat-ms: 30 }
client: { timeout: 1s }
timeline:
  - { label: load, workload: { keys: key-1..key-3, for: 4s, clients: 3, think: 1ms..20ms } }
  - { label: nemesis-disk-1, at: 2853ms, slow-disk: { extra: 1ms..20ms, factor: 49, file: any, target: node-2 }, for: 1081ms }
  - { label: nemesis-topple-1, at: 3225ms, isolate: { direction: out, target: leader }, for: 458ms }
check: [claims-agree]
found:
  signature: programs-behave-unbroken-869ea4b9
  broke: programs-behave
  role: unbroken
  says: "node-2: it sent `AppendEntriesResult` to node 0, and there is none"
  scenario: scenarios/systems/libraft/busy.yaml
  seed: 517
