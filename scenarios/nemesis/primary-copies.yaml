# yaml-language-server: $schema=../schema.json
# A follower needs a throttled full copy while clients keep writing. `buffer` keeps the log for it meanwhile,
# so it must not have to start over.
format: 1
name: nemesis-primary-copies
cluster: { nodes: 3, clients: 1, partitions: 1 }
membership: { remove-after: never }
replicate: { primary: { lag: 3s, buffer: 10MiB } }
sync: { delta-log: { backlog: 4KiB } }
fetch: { throttle: 100kB }
preload: { keys: key-1..key-200, value-size: 1KiB }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-20, for: 30s, think: 200ms, value-size: 1KiB, mix: { write: 100% } } }
nemesis:
  swarm: false
  from: 2s
  until: 15s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 6s..10s, target: random }
check: [replicas-converge, { repair-is-bounded: { repeats: 1, slowdown: 3 } }]
