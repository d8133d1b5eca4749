# yaml-language-server: $schema=../schema.json
# A bounded nemesis against staged rebalancing. Members are removed and return, so that one change
# follows another while replicas are still moving. Leaders crash, and lost datagrams leave writes on
# bare quorums, which nothing repairs.
format: 1
name: nemesis-staged-moves
cluster:
  nodes: 6
  clients: 4
  partitions: 8
  placement: { pick: [ring, jump, zone-aware, rendezvous] }
  rebalance: staged
  transfers: { pick: [1, 4, 16] }
topology:
  sites: { a: node-1..node-2, b: node-3..node-4, c: node-5..node-6 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
membership: { interval: 300ms, timeout: 100ms, failures: 4, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms, snapshot-entries: { pick: [5, 8192] }, trailing-entries: 2 }
coordinator: { timeout: 200ms }
versions: { pick: [timestamp, hlc, dvv] }
fetch: { timeout: 500ms, backoff: 100ms }
client: { write: quorum, read: quorum, try-timeout: 250ms, timeout: 1s, avoid-silent: 500ms }
timeline:
  - { label: load, write: { keys: key-1..key-24, clients: 4 } }
  - { label: work, at: 1s, workload: { keys: key-1..key-24, for: 11s, clients: 4, mix: { read: 50%, write: 50% }, think: 10ms..100ms } }
  - { label: look, at: 16s, read: { keys: key-1..key-24, clients: 4 } }
nemesis:
  swarm: false
  mode: outages
  from: 1s
  until: 11s
  faults:
    crash: { every: 500ms..2s, for: 500ms..3s, target: random }
    headless: { fault: crash, every: 1s..4s, for: 200ms..1s, target: leader, when: { rebalanced: any } }
    isolate: { every: 1s..4s, for: 500ms..3s, target: random, direction: { pick: [in, out, both] } }
    loss: { every: 200ms..1s, for: 1s..3s, share: 5%..20% }
limits: { settle: 60s }
check: [no-stale-read, rebalance-keeps-copies, no-under-replicated-partitions, one-map-an-epoch, membership-agrees, rebalance-finishes]
expect: { vacuous: [rebalance-finishes, rebalance-keeps-copies] }
