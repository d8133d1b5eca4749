# yaml-language-server: $schema=../schema.json
# The nodes keep up with their load until the network stalls for two seconds. After that, every request
# waits longer than its timeout and is sent again, so the overload outlasts its cause.
format: 1
name: retry-storm
cluster: { nodes: 3, partitions: 1, clients: 30 }
versions: timestamp
host: { service: 10ms }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 5s..10s }
client: { write: quorum, read: quorum, try-timeout: 250ms, tries: 3 }
timeline:
  - { label: load, at: 15s, background: true, workload: { keys: key-1..key-10, for: 30s, rate: 25/s, arrivals: even, clients: 30 } }
  - { label: stall, at: 18s, clog: { from: nodes }, for: 2s }
check: [operations-succeed: { availability: 80% }]
expect: { violates: [operations-succeed] }
