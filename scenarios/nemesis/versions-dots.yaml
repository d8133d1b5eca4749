# yaml-language-server: $schema=../schema.json
# A bounded nemesis against dots. Nodes with slow disks crash repeatedly, sometimes while cut off, and each
# accepts writes alone. A dot that is sent before it is durable is lost in the crash.
format: 1
name: nemesis-versions-dots
cluster: { nodes: 3, clients: 6, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 20, join-timeout: 1s }
disk: { sync: 50ms..200ms }
versions: dvv
sync: { rejoin-sync: { source: all } }
fetch: { timeout: 1s, backoff: 250ms }
client: { write: one, read: one, try-timeout: 300ms, timeout: 3s, avoid-silent: 500ms }
timeline:
  - { label: before, write: { keys: key-1..key-24, clients: 6 } }
  - { label: overwrite, at: 2s, overwrite: { keys: [key-1..key-24, key-1..key-24, key-1..key-24, key-1..key-24], clients: 5, every: 66ms }, background: true }
  - { label: after, at: 24s, read: { keys: key-1..key-24, clients: 6 } }
nemesis:
  swarm: false
  from: 2s
  until: 16s
  epoch: 4s..5s
  rest: 200ms..500ms
  faults:
    cycle: { fault: crash-loop, every: 100ms..500ms, for: 1s..3s, target: random, down: 50ms..150ms, up: 200ms..600ms }
    unheard: { fault: cut, every: 100ms..500ms, for: 1s..3s, from: random, to: nodes }
limits: { settle: 60s, settle-quiet: 2s }
check: [acknowledged-writes-survive, conflicts-accounted]
