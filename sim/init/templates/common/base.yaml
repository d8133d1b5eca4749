# yaml-language-server: $schema=schema.json
# The workload and the faults that scenario.yaml extends; run that file, not this one.
# `rejoin help FIELD` explains any field.
format: 1

# With uneven delays, a write reaches some replicas long before the others.
network: { latency: 1ms..10ms }
disk: { sync: 1ms..50ms }
client: { try-timeout: 200ms }

timeline:
  - label: load
    workload:
      # Few keys and short pauses, so that operations on one key overlap. One seed in four takes
      # many keys instead, so that no overwrite hides a lost write.
      keys: { pick: [key-1..key-2, key-1..key-2, key-1..key-2, key-1..key-200] }
      for: 8s
      clients: 4
      think: 1ms..50ms
      mix: { read: 70%, write: 30% }
  - { label: read-only, read: { keys: key-1..key-2, clients: 2 } }
  # A majority must serve these. They start more than `within` after the last fault.
  - { label: serve, at: 13s, workload: { keys: key-201..key-202, operations: 12, clients: 4 } }

# Each seed generates different faults.
nemesis:
  from: 500ms
  until: 7s
  mode: outages
  lasting: 25% # of the seeds leave one node down or isolated
  faults:
    crash: { every: 500ms..2s, for: 200ms..2s, target: { pick: [random, nodes] } }
    isolate: { every: 500ms..2s, for: 200ms..2s, target: random }
    slow-disk: { every: 500ms..2s, for: 500ms..2s, target: random, factor: 2..5 }
    loss: { every: 200ms..1s, for: 500ms..2s, share: 5%..30% }
    # A node restarts so quickly that the others do not notice.
    blink: { fault: crash-loop, every: 2s..6s, for: 200ms..600ms, target: random, down: 1ms..20ms, up: 300ms..1s }
    # A client repeats a request that has already taken effect.
    lost-replies: { fault: loss, every: 2s..6s, for: 200ms..1s, share: 50%..100%, from: nodes, to: clients, one-way: true }
