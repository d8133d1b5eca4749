# Found by a search. A delete leaves no tombstone on node-1, so a late retry looks new there.
format: 1
seed: 2011712
cluster: { clients: 3, rebalance: immediate }
membership: { remove-after: never }
topology:
  sites:
    a: { kind: zone, nodes: [node-1], clients: [client-1] }
    b: { kind: zone, nodes: [node-2], clients: [client-2] }
    c: { kind: zone, nodes: [node-3], clients: [client-3] }
  links:
    - { between: [a, b], latency: { constant: 2ms } }
    - { between: [b, c], latency: { constant: 5ms } }
    - { between: [a, c], latency: { constant: 10ms } }
store: { fsync: 1s }
coordinator: { sloppy: true }
versions: dvv
sync: [{ digest-list: { peer: random } }, hinted-handoff, { range: { period: 1s } }, rejoin-sync]
client: { write: quorum, read: local-quorum }
timeline:
  -
    label: load
    at: 900ms
    workload:
      keys: key-1..key-2
      for: 37s
      clients: 3
      mix: { write: 50%, delete: 10%, read: 40% }
      think: 100ms..900ms
      keep:
        - client-1/1..21
        - client-1/23
        - client-1/26
        - client-1/31..32
        - client-1/34
        - client-2/32..34
        - client-2/38..39
        - client-2/41..43
        - client-3/19..20
        - client-3/24
  - { label: change, at: 2s, set: { a: 1, b: 2, c: 3 } }
  - { label: nemesis-flap-1, at: 10s, flap: { share: 30.3346% }, for: 5623ms, may-miss: true }
  -
    label: nemesis-weather-1
    at: 10222ms
    weather: { slot: 2726416us }
    for: 9351ms
    may-miss: true
  - { label: nemesis-crash-1, at: 11814ms, crash: node-3, for: 7586ms, may-miss: true }
  - { label: nemesis-isolate-2, at: 19147ms, isolate: node-3, for: 5358ms, may-miss: true }
  -
    label: nemesis-misdirected-read-1
    at: 21213ms
    misdirected-read: node-2
    for: 3634ms
    may-miss: true
  - { label: nemesis-io-error-1-halfway, at: 21480ms, restart: node-2, may-miss: true }
  - { label: nemesis-pause-2, at: 25113ms, pause: node-1, for: 2904ms, may-miss: true }
  - { label: nemesis-torn-write-1-halfway, at: 25494ms, restart: node-2, may-miss: true }
  -
    label: nemesis-weather-2
    at: 26094ms
    weather: { slot: 1954464us }
    for: 8392ms
    may-miss: true
  - { label: nemesis-loss-1, at: 26306ms, loss: 16.9612%, for: 1193ms, may-miss: true }
  - { label: nemesis-bandwidth-2, at: 28204ms, bandwidth: {}, for: 7820ms, may-miss: true }
  - { label: nemesis-crash-2, at: 28804ms, crash: node-2, for: 5427ms, may-miss: true }
  -
    label: nemesis-crash-loop-1
    at: 28806ms
    crash-loop: { down: 110798us, target: node-1, up: 1045252us }
    for: 5149ms
    may-miss: true
  - { label: nemesis-site-down-1, at: 29210ms, site-down: a, for: 3038ms, may-miss: true }
  - { label: nemesis-link-down-2, at: 31292ms, link-down: a--b, for: 6343ms, may-miss: true }
  - { label: nemesis-flap-2, at: 32474ms, flap: { from: node-3 }, for: 4403ms, may-miss: true }
  - { label: nemesis-clog-3, at: 33763ms, clog: node-1, for: 809ms, may-miss: true }
check: []
tombstones: { rule: none }
