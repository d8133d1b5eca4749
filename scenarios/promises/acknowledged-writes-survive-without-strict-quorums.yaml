# yaml-language-server: $schema=../schema.json
# The client cannot reach the three owners of the keys, so a sloppy quorum of two other nodes stores its
# writes as hints. Both fail permanently before delivering them. Acknowledged writes are lost although no
# owner failed, and a power-cycled owner cannot fetch them.
format: 1
name: promise-acknowledged-writes-survive-without-strict-quorums
extends: base.yaml
cluster: { nodes: 5, partitions: 1 } # the owners are node-2, node-3 and node-4
membership: { failures: 1000 } # no member is removed for an outage
sync: [rejoin-sync: { source: quorum }, hinted-handoff]
coordinator: { timeout: 500ms, sloppy: true }
client: { timeout: 20s, try-timeout: 1500ms }
timeline:
  - { label: before, write: { keys: key-1..key-10 } }
  - { label: split, after: 1s, partition: { groups: [[owners(key-1)], [others]] }, for: 30s }
  - { label: missed, after: 1s, overwrite: { keys: key-1..key-10, via: node-5 }, expect: ok }
  - { label: lost, after: 1s, crash: [node-5, node-1] }
  - { label: healed, when: { ended: split } }
  - { label: cycle-2, after: 2s, restart: node-2 }
  - { label: read-2, after: 10s, read: { keys: key-1..key-10, via: node-2, direct: true } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
