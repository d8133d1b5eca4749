# yaml-language-server: $schema=../schema.json
# Node 3 dies, misses 50 writes and rejoins: what does it serve?
# Membership, consensus and partitioning all work, but nothing copies data. node-3 answers NOT FOUND for a key
# that was acknowledged while it was away.
format: 1
name: t0-t5
extends: ../base.yaml # maps merge, lists replace, timeline steps merge by label
seed: 1
cluster: { nodes: 3, partitions: 64, replication: 3, placement: rendezvous } # with fewer live nodes, one copy on each
membership: { detector: heartbeat, interval: 5s, timeout: 2s, failures: 3 }
raft: { heartbeat: 50ms, election: 150ms..300ms }
network: { latency: { exponential: 1ms, floor: 0.2ms }, loss: 0 }
versions: none
sync: none # a name, names joined by +, or a list of mechanisms with parameters
client: { write: one, read: one }
timeline:
  - { label: T0, write: { keys: key-1..key-100 } }
  - { label: T1, at: 30s, crash: node-3 }
  - { label: T2, when: { removed: node-3 } }
  - { label: T3, write: { keys: key-101..key-150 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, when: { quiet: 5s }, read: { key: key-125, via: node-3, direct: true }, expect: not-found }
check: [no-stale-read, no-stale-read-after-repair, replicas-converge, acknowledged-writes-survive]
expect:
  violates: [no-stale-read, no-stale-read-after-repair, replicas-converge]
  metrics: { missing-reads: { at-least: 1 } }
# core: `rejoin list scenarios` shows this file by default.
