# yaml-language-server: $schema=../schema.json
# All of node-3's seed nodes change address while it is a member. It then crashes, is removed and returns.
# Only the configuration in its log has the current addresses.
format: 1
cluster: { nodes: 3, replication: 3 }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 1s }
timeline:
  - { label: before, write: { keys: key-1..key-10 } }
  - { label: move-1, at: 5s, move: node-1 }
  - { label: move-2, at: 25s, move: node-2 }
  - { label: crash, at: 45s, crash: node-3 }
  - { label: removed, when: { removed: node-3 } }
  - { label: restart, after: 2s, restart: node-3 }
  - { label: joined, when: { joined: node-3 } }
  - { label: after, write: { keys: key-11..key-20 } }
check: [acknowledged-writes-survive, raft-leader-exists]
