# yaml-language-server: $schema=../schema.json
# A coordinator is paused while it handles a write. The client retries on another node, succeeds, and writes
# again. When the first coordinator resumes, it must not give the old write the newest version.
format: 1
cluster: { nodes: 3, clients: 6, replication: 3 }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, try-timeout: 500ms }
timeline:
  - { label: before, write: { keys: key-1..key-6, clients: 6 } }
  - { label: pause, at: 10s, pause: node-1, for: 3s }
  - { label: first, at: 10100ms, write: { keys: key-1..key-6, clients: 6 } }
  - { label: second, write: { keys: key-1..key-6, clients: 6 } }
  - { label: after, at: 15s, read: { keys: key-1..key-6, clients: 6 }, expect: value }
check: [acknowledged-writes-survive, merge-never-regresses]
