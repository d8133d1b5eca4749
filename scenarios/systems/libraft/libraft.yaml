# yaml-language-server: $schema=../../schema.json
# canonical/raft, the Raft library used by dqlite, on slow links while its leaders are isolated and crash.
# Does every node apply the same entries, and do acknowledged writes survive? For `rejoin fuzz`. README.md has
# the build instructions and the findings.
format: 1
name: libraft
cluster:
  nodes: 3
  clients: 3
  system:
    library: libraft.so
    folder: ../../../build/quick/systems
    settings: { election-timeout-ms: 150, heartbeat-ms: 30, install-snapshot-ms: 300, pre-vote: { pick: [0, 1] }, snapshot-threshold: { pick: [3, 1024] }, snapshot-trailing: { pick: [1, 128] } }
network: { latency: 5ms..30ms }
client: { timeout: 500ms }
timeline:
  - label: load
    workload: { keys: key-1..key-2, for: 9s, clients: 3, think: 20ms..800ms }
nemesis:
  from: 500ms
  until: 8s
  mode: outages
  swarm: false
  faults:
    topple: { fault: isolate, every: 100ms..1500ms, for: 200ms..1200ms, target: leader, direction: { pick: [out, out, both] } }
    behead: { fault: crash, every: 1s..4s, for: 200ms..2s, target: leader }
    behind: { fault: isolate, every: 300ms..2s, for: 300ms..2s, target: random, direction: { pick: [in, out, both] } }
check: [linearizable, claims-agree, acknowledged-writes-survive]
