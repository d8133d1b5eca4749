# A wiped follower is copied slowly, and writes need it.
format: 1
cluster: { nodes: 3, partitions: 1, replication: 2 }
membership: { remove-after: never }
replicate: { primary: { min-in-sync: 2 } }
fetch: { throttle: 100kB }
preload: { keys: key-1..key-100, value-size: 64KiB }
timeline:
  - { label: wipe, at: 5s, restart: { target: follower(key-1), wipe: data } }
  - { label: update, at: 20s, write: key-1 }
check: [operations-succeed]
