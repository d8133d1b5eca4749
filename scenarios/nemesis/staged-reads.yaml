# yaml-language-server: $schema=../schema.json
# A bounded nemesis against quorums during staged rebalancing. node-5 hears neither Raft nor health
# checks, so it is removed without knowing it, and goes on coordinating reads by the first map. Two
# nodes join meanwhile. Moves are slow, and lost datagrams leave many writes on bare quorums.
format: 1
name: nemesis-staged-reads
cluster: { nodes: 7, founders: 5, clients: 4, partitions: 8, placement: ring }
membership: { interval: 1s, timeout: 900ms, failures: 3, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 200ms, election: 1s..2s, voters-max: 3 }
network:
  latency-by-purpose: { membership: 300ms }
  links:
    - { to: node-5, purpose: consensus, latency: 20s }
    - { to: node-5, purpose: membership, latency: 20s }
coordinator: { timeout: 100ms }
versions: timestamp
client: { write: quorum, read: quorum, try-timeout: 50ms, timeout: 200ms }
timeline:
  - { label: load, write: { keys: key-1..key-16, clients: 4 } }
  - { label: writes, at: 2s, workload: { keys: key-1..key-16, for: 10s, clients: 4, mix: { write: 100% }, think: 10ms..100ms, via: node-2 }, background: true }
  - { label: reads, at: 2s, workload: { keys: key-1..key-16, for: 10s, clients: 1, mix: { read: 100% }, think: 10ms..100ms, via: node-5 }, background: true }
  - { label: join-6, at: { pick: 3s..7s }, restart: node-6 }
  - { label: join-7, at: { pick: 3s..7s }, restart: node-7 }
nemesis:
  swarm: false
  mode: outages
  from: 2s
  until: 12s
  faults:
    loss: { every: 100ms..300ms, for: 1s..3s, share: 20%..50%, from: node-2, to: [node-1, node-3, node-4, node-6, node-7], one-way: true }
limits: { core: none, settle: 5s }
check: [no-stale-read, rebalance-keeps-copies, one-map-an-epoch]
expect: { vacuous: [rebalance-keeps-copies] }
