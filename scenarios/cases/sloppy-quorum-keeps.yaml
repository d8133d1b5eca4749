# yaml-language-server: $schema=../schema.json
# The client cannot reach the three owners of the keys. A sloppy quorum keeps writing: two other nodes store
# the writes as hints, and deliver them when the network heals.
format: 1
cluster: { nodes: 5, partitions: 1, replication: 3 } # the owners are node-2, node-3 and node-4
membership: { failures: 1000 } # no member is removed for an outage
raft: { check-quorum: true }
versions: timestamp
sync: hinted-handoff
coordinator: { timeout: 500ms, sloppy: true }
client: { write: quorum, read: quorum, timeout: 20s }
timeline:
  - { label: load, write: { keys: key-1..key-10 } }
  - { label: split, after: 1s, partition: { groups: [[owners(key-1)], [others]] }, for: 30s }
  - { label: change, after: 1s, overwrite: { keys: key-1..key-10, via: node-5 }, expect: ok }
  - { label: healed, when: { ended: split } }
  - { label: look, after: 15s, read: { keys: key-1..key-10 }, expect: value }
check: [no-stale-read, replicas-converge, acknowledged-writes-survive]
expect:
  metrics:
    hints-stored: { at-least: 20 }
    hints-delivered: { at-least: 20 }
