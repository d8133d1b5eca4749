# yaml-language-server: $schema=../schema.json
# A bounded nemesis against SWIM. Members crash, return and are cut off, and gossip is lost and
# delayed. One member stays dead. Nobody is removed, so the views alone have to converge.
format: 1
name: nemesis-swim
cluster: { nodes: { pick: [5, 8] }, partitions: 2 }
membership:
  detector: { swim: { lifeguard: { pick: [true, false] }, suspicion-mult: 3, gossip-to-dead: 2s, push-pull: 3s, reconnect: 3s } }
  interval: 500ms
  timeout: 150ms
  remove-after: never
raft: { heartbeat: 500ms, election: 1500ms..3s }
timeline:
  - { label: gone, at: { pick: 6s..14s }, crash: node-5, may-miss: true }
nemesis:
  mode: outages
  from: 1s
  until: 20s
  faults:
    crash: { every: 1s..4s, for: 500ms..5s, target: { pick: [node-1, node-2, node-3] } }
    partition: { every: 2s..5s, for: 1s..12s, groups: [[minority], [others]] }
    isolate: { every: 1s..4s, for: 500ms..6s, target: random, direction: { pick: [in, out, both] } }
    loss: { every: 1s..4s, for: 500ms..3s, share: 1%..30% }
    reorder: { every: 1s..3s, for: 1s..4s, share: 10%..50%, by: 100ms..3s }
limits: { core: none }
check: [{ dead-nodes-detected: { within: 2m } }, { health-views-agree: { within: 2m } }, departed-stay-departed]
