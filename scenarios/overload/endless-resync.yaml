# yaml-language-server: $schema=../schema.json
# More is written during a full copy than the primary's backlog holds. So the follower needs another
# full copy as soon as it has one, until the writes stop.
format: 1
name: endless-resync
cluster: { nodes: 3, partitions: 1 }
replicate: { primary: { acks: primary } }
sync: { delta-log: { backlog: 256KiB } }
membership: { remove-after: never }
network: { link-bandwidth: 2MB }
preload: { keys: key-1..key-500, value-size: 20KiB }
timeline:
  - { label: load, at: 2s, background: true, workload: { for: 1m, rate: 10/s, mix: { write: 100% } } }
  - { label: down, at: 5s, crash: follower(key-1), for: 15s }
check: [replicas-converge]
expect: { metrics: { repair-bytes: { at-least: 60000000 } } }
