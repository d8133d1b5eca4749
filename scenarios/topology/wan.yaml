# yaml-language-server: $schema=../schema.json
# WAN with three regions. The Atlantic cable is cut, so traffic takes the slower route through Asia, and no
# node is removed. Then that route fails too, and one region is isolated until the cable is repaired.
format: 1
name: wan
cluster: { nodes: 5, clients: 2, partitions: 64, replication: 3 }
membership: { interval: 5s, timeout: 2s, failures: 3 }
raft: { heartbeat: 200ms, election: 1s..2s }
topology:
  sites:
    eu: { kind: region }
    eu-a: { within: eu, nodes: node-1, clients: client-1 }
    eu-b: { within: eu, nodes: node-2 }
    us: { kind: region, nodes: [node-3, node-4], clients: client-2 }
    ap: { kind: region, nodes: node-5 }
  links:
    - { between: [eu-b, eu], latency: 500us }
    - { between: [eu, us], latency: { normal: { mean: 40ms, deviation: 2ms } }, bandwidth: 100MB, loss: 0.1%, name: atlantic }
    - { between: [us, ap], latency: 60ms, back: 65ms, bandwidth: 50MB, name: pacific }
    - { between: [eu, ap], latency: { log-normal: { median: 20ms, sigma: 0.3 }, floor: 70ms }, bandwidth: 50MB, name: silk-road }
versions: timestamp
sync: rejoin-sync
client: { write: quorum, read: quorum }
timeline:
  - { label: before, write: key-1..key-20 }
  - { label: cut, at: 10s, link-down: atlantic, for: 30s }
  - { label: round, after: 1s, write: { keys: key-21..key-40, clients: 2 }, expect: ok }
  - { label: worse, at: 25s, link-down: pacific, for: 6s }
  - { label: alone, after: 2s, write: { keys: key-41..key-45, clients: 1 } }
  - { label: mended, when: { ended: cut } }
  - { label: after, when: { quiet: 3s }, read: key-1..key-40, expect: value }
check: [acknowledged-writes-survive, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-state-machine-safety]
expect:
  metrics: { members-removed: { equals: 0 }, lost-writes: { equals: 0 }, dropped-messages: { at-least: 50 } }
