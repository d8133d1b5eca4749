# yaml-language-server: $schema=../../../schema.json
# A new leader commits an entry from an earlier term by counting replicas, and applies it. Another leader with
# a newer entry at that index can still overwrite it (Ongaro and Ousterhout, Raft, figure 8).
format: 1
name: old-terms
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
client: { timeout: 500ms }
timeline:
  -
    label: load  # 0.000s: workload of 5s on key-1, key-2, as far as it is kept: 1 NOT FOUND, 5 no answer
    workload:
      keys: key-1..key-2
      for: 5s
      clients: 3
      mix: { write: 50%, read: 50% }
      think: 200ms..2s
      via: node-1
      keep: [client-1/3..4, client-2/3..5, client-3/5]
  - { label: nemesis-topple-1, at: 1240ms, isolate: leader, for: 500ms }  # 1.240s: the leader (node-3) is cut off from everyone
  - { label: nemesis-behind-1, at: 1830ms, isolate: { direction: out, target: node-1 }, for: 990ms }  # 1.830s: node-1 is no longer heard by anyone
  - { label: nemesis-topple-2, at: 3815ms, isolate: { direction: out, target: leader }, for: 300ms }  # 3.815s: the leader (node-2) is no longer heard by anyone
  - { label: nemesis-behind-2, at: 4230ms, isolate: { direction: out, target: node-3 } }  # 4.230s: node-3 is no longer heard by anyone
  - { label: nemesis-topple-3, at: 4534ms, isolate: leader, for: 640ms }  # 4.534s: the leader (node-2) is cut off from everyone
check: []
found:
  signature: programs-behave-unbroken-dc76fb18
  broke: programs-behave
  role: unbroken
  says: "node-1: the library gave up, as it does when a leader contradicts what it committed"
  seed: 130
  minimal: true
  rejoin: 0.1.0
  commit: 2a6589f837da
