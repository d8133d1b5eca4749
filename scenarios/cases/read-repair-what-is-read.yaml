# yaml-language-server: $schema=../schema.json
# Node-3 misses 20 overwrites and returns. Quorum reads repair ten of the keys. The other ten are never read,
# and stay stale.
format: 1
cluster: { nodes: 3, partitions: 8, replication: 3 }
membership: { failures: 1000 } # no member is removed for an outage
versions: timestamp
sync: read-repair
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-1..key-20 } }
  - { label: down, after: 1s, crash: node-3 }
  - { label: change, overwrite: { keys: key-1..key-20 } }
  - { label: back, after: 1s, restart: node-3 }
  - { label: ask, after: 5s, read: { keys: key-1..key-10, via: node-1 }, expect: value }
  - { label: look, after: 2s, read: { keys: key-1..key-10, via: node-3, direct: true }, expect: value }
check: [no-stale-read, replicas-converge, acknowledged-writes-survive]
expect:
  violates: [replicas-converge]
  metrics:
    stale-reads: { equals: 0 }
    repair-bytes: { at-least: 1 }
