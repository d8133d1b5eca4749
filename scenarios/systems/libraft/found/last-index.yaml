# yaml-language-server: $schema=../../../schema.json
# A follower has an entry that its new leader never had, and reports that entry's index in its reply to an
# empty message. The leader assumes that its own entry at that index is replicated, and applies an entry that
# no other server has.
format: 1
name: last-index
seed: 130
profile: documented
cluster:
  clients: 3
  system:
    library:
      file: libraft.so
      folder: ../../../../build/quick/systems
      settings:
        election-timeout-ms: 150
        heartbeat-ms: 30
        install-snapshot-ms: 300
        pre-vote: 1
        snapshot-threshold: 3
        snapshot-trailing: 1
network: { latency: { uniform: 5ms..30ms } }
timeline:
  -
    label: load  # 0.000s: workload of 5s on key-1, key-2, as far as it is kept: 1 of 7 refused, 2 no answer
    workload:
      keys: key-1..key-2
      for: 5s
      clients: 3
      mix: { write: 50%, read: 50% }
      think: 20ms..800ms
      via: node-2
      keep: [client-1/2, client-1/4..7, client-1/9, client-2/13]
  - { label: nemesis-topple-1, at: 900ms, crash: leader, for: 30ms }  # 0.900s: the leader (node-3) crashes
  - { label: nemesis-topple-2, at: 3800ms, isolate: { direction: out, target: leader }, for: 300ms }  # 3.800s: the leader (node-1) is no longer heard by anyone
  - { label: nemesis-behind-2, at: 4200ms, isolate: { direction: out, target: node-3 } }  # 4.200s: node-3 is no longer heard by anyone
check: [claims-agree]
found:
  signature: claims-agree-unbroken-bc440359
  broke: claims-agree
  role: unbroken
  says: "the entry at index 6 is command 5, of client-2/13 on key-1, from term 4 to node-3, and command 5, of client-1/9 on key-1, from term 3 to node-1"
  scenario: "scenarios/systems/libraft/libraft.yaml"
  seed: 130
  minimal: true
  rejoin: 0.1.0
  commit: 2a6589f837da
