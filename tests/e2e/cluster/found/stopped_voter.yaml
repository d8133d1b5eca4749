# Regression test for: at the end 1 partition of 4 belongs to fewer than 3 members, although there are 3: partition-1 to node-2 and node-1 alone.
format: 1
name: everything
seed: 7441109
profile: documented
cluster:
  nodes: 4
  clients: 4
  partitions: 4
  placement: ring
  rebalance: staged
  rebalance-delay: 1s
membership:
  detector: { swim-local: { push-pull: 3s } }
  remove-after: never
  concurrent-checks: true
  interval: 1s
  timeout: 200ms
raft: { check-quorum: false, appends-in-flight: 2, append-backoff: 10ms }
network: { latency-by-purpose: { repair: { uniform: 20ms..200ms } } }
disk: { sync: 200us..2ms }
replicate: { primary: { acks: majority, diverged: stop } }
versions: timestamp
sync: none
gate: redirect
client: { write: quorum }
timeline:
  -
    label: load
    at: 1s
    workload:
      keys: key-1..key-20
      for: 40s
      clients: 3
      mix: { write: 50%, delete: 10%, read: 40% }
      think: 100ms..900ms
    background: true
  - { label: change, at: 8s, set: { a: 1, b: 2, c: 3 }, background: true }
  - { label: change-again, at: 25058ms, set: { a: 4, b: 5, c: 6 }, background: true }
  -
    label: direct
    at: 10s
    read: { keys: key-1..key-20, via: node-2, direct: true, every: 500ms }
    background: true
  - { label: grow, at: 28399ms, crash: node-3, may-miss: true, if-tolerated: true }
  - { label: tidy, after: 4969ms, remove: { target: node-3, timeout: 1m }, may-miss: true }
  - { label: undo, wait: true }
  - { label: look, at: 50s, read: { keys: key-1..key-20, clients: 3 } }
  - { label: later, wait: true }
  - { label: go-on, wait: true }
  - { label: nemesis-restart-1, at: 4935ms, restart: node-1, may-miss: true }
  -
    label: nemesis-random-partition-1
    at: 5171ms
    random-partition: 46.6934%
    for: 1034ms
    may-miss: true
  - { label: nemesis-restart-2, at: 6052ms, restart: node-4, may-miss: true }
  -
    label: nemesis-random-partition-2
    at: 7540ms
    random-partition: 43.4145%
    for: 3467ms
    may-miss: true
  - { label: nemesis-restart-3, at: 8423ms, restart: node-1, may-miss: true }
  - { label: nemesis-restart-4, at: 9720ms, restart: node-1, may-miss: true }
  - { label: nemesis-pause-1, at: 11187ms, pause: leader, for: 1378ms, may-miss: true }
  - { label: nemesis-restart-5, at: 11616ms, restart: node-1, may-miss: true }
  -
    label: nemesis-clog-1
    at: 11705ms
    clog: { from: node-2, one-way: true }
    for: 2712ms
    may-miss: true
  -
    label: nemesis-isolate-1
    at: 12087ms
    isolate: { direction: in, target: leader }
    for: 4888ms
    may-miss: true
  -
    label: nemesis-random-partition-3
    at: 12161ms
    random-partition: 30.0863%
    for: 1459ms
    may-miss: true
  - { label: nemesis-loss-1, at: 12207ms, loss: 11.2195%, for: 6458ms, may-miss: true }
  - { label: nemesis-restart-6, at: 12282ms, restart: node-2, may-miss: true }
  - { label: nemesis-reorder-1, at: 12530ms, reorder: 17.6328%, for: 5578ms, may-miss: true }
  -
    label: nemesis-weather-1
    at: 13087ms
    weather: { share: 26.1881%, slot: 1480053us }
    for: 7998ms
    may-miss: true
  - { label: nemesis-restart-7, at: 13797ms, restart: node-2, may-miss: true }
  -
    label: nemesis-random-partition-4
    at: 15021ms
    random-partition: 57.5625%
    for: 1320ms
    may-miss: true
  - { label: nemesis-restart-8, at: 15859ms, restart: node-2, may-miss: true }
  -
    label: nemesis-flap-1
    at: 16708ms
    flap: { from: leader, period: 1478187us, share: 32.434% }
    for: 3991ms
    may-miss: true
  - { label: nemesis-restart-9, at: 17732ms, restart: node-2, may-miss: true }
  - { label: nemesis-restart-10, at: 18289ms, restart: node-3, may-miss: true }
  - { label: nemesis-restart-11, at: 20814ms, restart: node-4, may-miss: true }
  - { label: nemesis-restart-12, at: 23129ms, restart: node-2, may-miss: true }
  -
    label: nemesis-random-partition-7
    at: 24215ms
    random-partition: 63.672%
    for: 4014ms
    may-miss: true
  - { label: nemesis-restart-13, at: 25304ms, restart: node-1, may-miss: true }
  - { label: nemesis-restart-14, at: 27969ms, restart: node-4, may-miss: true }
  - { label: nemesis-isolate-2, at: 28276ms, isolate: leader, for: 5269ms, may-miss: true }
  - { label: nemesis-restart-15, at: 30049ms, restart: node-4, may-miss: true }
  - { label: nemesis-move-1, at: 30274ms, move: node-1, may-miss: true }
  - { label: nemesis-restart-16, at: 30934ms, restart: node-2, may-miss: true }
  -
    label: nemesis-crash-loop-1
    at: 33058ms
    crash-loop: { down: 671274us, of: process, target: node-4, up: 1780418us }
    for: 5597ms
    may-miss: true
  - { label: nemesis-restart-17, at: 33190ms, restart: node-3, may-miss: true }
  - { label: nemesis-restart-18, at: 36097ms, restart: node-3, may-miss: true }
  - { label: nemesis-restart-19, at: 38702ms, restart: node-1, may-miss: true }
  -
    label: nemesis-upgrade-1
    at: 38937ms
    upgrade: { target: node-3, version: 1 }
    may-miss: true
  - { label: nemesis-restart-20, at: 39463ms, restart: node-2, may-miss: true }
check:
  - applied-exactly-once
  - failover-is-timely
  - majority-serves
  - membership-agrees
  - no-duplicate-nodes
  - { no-under-replicated-partitions: { skip-stranded: true } }
  - one-map-an-epoch
  - raft-acknowledged-entries-survive
  - raft-election-safety
  - raft-followers-catch-up
  - raft-leader-completeness
  - raft-leader-exists
  - raft-log-matching
  - raft-state-machine-safety
  - storage-is-bounded
limits: { audit: true, spot-reads: true, settle: 5m, settle-quiet: 6s }
tombstones: { rule: none }
