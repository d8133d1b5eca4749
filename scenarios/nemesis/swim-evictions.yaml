# yaml-language-server: $schema=../schema.json
# A bounded nemesis against removals by SWIM. Two members are slow or cut off, and accuse the
# others. Those are healthy, so they have to refute the suspicions and stay.
format: 1
name: nemesis-swim-evictions
cluster: { nodes: 7, partitions: 2 }
membership:
  detector: { swim: { lifeguard: { pick: [true, false] }, push-pull: 5s, reconnect: 5s } }
  interval: 500ms
  timeout: 150ms
  remove-after: 5s
  join-timeout: 1s
  join-backoff: 100ms
  join-backoff-max: 1s
raft: { heartbeat: 200ms, election: 600ms..1200ms }
timeline:
  - { label: end, at: 30s, wait: true }
nemesis:
  swarm: false
  mode: outages
  from: 1s
  until: 20s
  faults:
    isolate: { every: 1s..4s, for: 500ms..9s, target: node-6, direction: { pick: [in, out, both] } }
    crash: { every: 3s..8s, for: 500ms..9s, target: node-7 }
    cut: { every: 1s..4s, for: 1s..8s, from: node-1, to: node-2 }
check: [no-false-eviction, departed-stay-departed, health-views-agree, membership-agrees, no-duplicate-nodes]
expect: { vacuous: [departed-stay-departed] }
