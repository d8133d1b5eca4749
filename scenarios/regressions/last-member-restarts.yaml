# yaml-language-server: $schema=../schema.json
# Message loss makes node-3 remove both other nodes. While it is down, they acknowledge a write between themselves. As the only owner, node-3 must not report itself repaired until it has copied from one of them.
format: 1
seed: 7026
membership: { interval: 1s, timeout: 400ms, failures: 2 }
raft: { heartbeat: 100ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-12 } }
  - { label: nemesis-restart-epoch-1, at: 3s, restart: node-1 }
  - { label: nemesis-loss-1, at: 6700ms, loss: 14.7426% }
  - { label: nemesis-crash-epoch-2, at: 9s, crash: leader, for: 1600ms }
  - { label: overwrite-32, write: { keys: key-12 } }
  - { label: read-3, at: 11s, read: { keys: key-12, via: node-3, direct: true } }
  - { label: calm, end: nemesis-loss-1 }
  - { label: later, at: 1m, read: { keys: key-12, via: node-3, direct: true } }
check: [no-stale-read-after-repair]
