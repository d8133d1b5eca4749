# yaml-language-server: $schema=../schema.json
# The primary restarts, which the controller notices at once, and so does its successor 50 ms later.
# Both failovers happen within the detection time, while the followers' watermarks are behind. No
# acknowledged write is lost, because a restart does not truncate the log to the watermark.
format: 1
name: case-primary-two-failovers
cluster: { nodes: 5, clients: 3, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: { primary: { min-in-sync: 2 } }
client: { try-timeout: 200ms }
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-20, for: 3s, clients: 3, think: 5ms..20ms }, background: true }
  - { label: first, at: 2s, restart: primary(key-1) }
  - { label: second, after: 50ms, restart: primary(key-1) }
  - { label: read, at: 10s, read: key-1..key-20 }
check: [acknowledged-writes-survive, replicas-converge, linearizable]
expect: { metrics: { false-positives: { equals: 0 }, abandoned-operations: { equals: 0 } } }
