# yaml-language-server: $schema=../schema.json
# Node-1 and node-4 acknowledge a write while they stand in for two removed owners. When those return, all three owners are unrepaired. A repair that accepts unrepaired sources must ask the former owners too.
format: 1
seed: 849
cluster: { nodes: 5, clients: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 2, join-timeout: 500ms }
raft: { election: 300ms..600ms }
network: { latency-by-purpose: { repair: { uniform: 20ms..100ms } } }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
gate: fence
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-12 } }
  - { label: nemesis-crash-1, crash: node-3, for: 7800ms }
  -
    label: change
    workload:
      keys: key-1..key-24
      for: 4s
      clients: 3
      mix: { write: 52%, delete: 8%, read: 40% }
      think: 30ms..200ms
      via: node-1
      keep: [client-3/34]
  - { label: nemesis-isolate-1, at: 1620ms, crash: leader, for: 2s }
  - { label: nemesis-headless-1-strike, when: { rebalanced: any }, crash: leader, for: 600ms }
  - { label: show-3, at: 11600ms, read: { keys: key-12, via: node-3, direct: true } }
  - { label: later, at: 40s, read: { keys: key-12, via: node-3, direct: true } }
check: [no-stale-read-after-repair]
