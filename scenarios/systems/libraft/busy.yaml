# yaml-language-server: $schema=../../schema.json
# canonical/raft with busy clients and intermittently slow disks, to test faults that occur while entries are
# being written. For `rejoin fuzz`.
format: 1
name: libraft-busy
cluster:
  nodes: 3
  clients: 3
  system:
    library: libraft.so
    folder: ../../../build/quick/systems
    settings: { election-timeout-ms: 150, heartbeat-ms: 30, install-snapshot-ms: 300, pre-vote: { pick: [0, 1] }, snapshot-threshold: { pick: [3, 10, 1024] }, snapshot-trailing: { pick: [1, 3, 128] } }
client: { timeout: 1s }
timeline:
  - label: load
    workload: { keys: key-1..key-3, for: 25s, clients: 3, think: { pick: [1ms..20ms, 10ms..500ms, 100ms..2s] } }
nemesis:
  from: 500ms
  until: 20s
  mode: outages
  faults:
    topple: { fault: isolate, every: 200ms..3s, for: 200ms..900ms, target: leader, direction: { pick: [in, out, both] } }
    behead: { fault: crash, every: 300ms..4s, for: 200ms..2s, target: leader }
    crash: { every: 500ms..4s, for: 200ms..4s, target: { pick: [random, minority, majority] } }
    behind: { fault: isolate, every: 500ms..4s, for: 500ms..4s, target: random, direction: { pick: [in, out, both] } }
    apart: { fault: random-partition, every: 500ms..5s, for: 300ms..2s, share: 20%..60%, symmetric: { pick: [true, false] } }
    slow: { fault: slow-link, every: 500ms..4s, for: 500ms..3s }
    disk: { fault: slow-disk, every: 500ms..4s, for: 500ms..3s }
check: [linearizable, claims-agree, acknowledged-writes-survive]
