# yaml-language-server: $schema=../schema.json
# A node in wipe mode restarts while another owner is down. Writes that only those two hold must survive.
format: 1
cluster: { nodes: 3, replication: 3 }
versions: timestamp
sync: { rejoin-sync: { mode: wipe, source: quorum } }
client: { write: quorum, read: quorum }
timeline:
  - { label: T0, write: { keys: key-1..key-50 } }
  - { label: P, at: 10s, partition: { groups: [[node-1,node-3],[node-2]] } }
  - { label: W, write: { keys: key-51..key-100, via: node-1 } }
  - { label: H, heal: true }
  - { label: C1, after: 2s, crash: node-1 }
  - { label: C3, crash: node-3 }
  - { label: R3, after: 1s, restart: node-3 }
  - { label: end, when: { quiet: 40s } }
  - { label: read, read: { keys: key-51..key-100, via: node-3, direct: true } }
check: [acknowledged-writes-survive, no-stale-read-after-repair]
