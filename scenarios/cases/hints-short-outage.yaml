# yaml-language-server: $schema=../schema.json
# Node-3 misses 20 overwrites and 10 deletes, and returns within the hint window. The coordinators deliver the
# missed writes.
format: 1
cluster: { nodes: 3, partitions: 8, replication: 3, clients: 2 }
membership: { failures: 1000 } # no member is removed for an outage
versions: timestamp
sync: hinted-handoff
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-1..key-30 } }
  - { label: down, after: 1s, crash: node-3 }
  - { label: change, overwrite: { keys: key-1..key-20, clients: 2 } }
  - { label: forget, delete: { keys: key-21..key-30, clients: 2 } }
  - { label: back, after: 20s, restart: node-3 }
  - { label: look, after: 15s, read: { keys: key-1..key-20, via: node-3, direct: true }, expect: value }
check: [no-stale-read, replicas-converge, acknowledged-writes-survive]
expect:
  metrics:
    hints-stored: { at-least: 30 }
    hints-delivered: { at-least: 30 }
    stale-reads: { equals: 0 }
