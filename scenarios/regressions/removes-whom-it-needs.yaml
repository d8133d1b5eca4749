# yaml-language-server: $schema=../schema.json
# Node-3 crashes, and before this is detected, a health check of the other follower is lost. The bug: the
# leader removed that follower from the configuration, a change that node-3 could not acknowledge. No leader
# could be elected after that: the follower's log was shorter than the old leader's, and the old leader needed
# node-3's vote.
format: 1
seed: 7
cluster: { nodes: 3, replication: 3 }
membership: { interval: 300ms, timeout: 100ms, failures: 1, join-timeout: 1s }
raft: { heartbeat: 20ms, election: 500ms..1s }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, try-timeout: 500ms, timeout: 5s }
timeline:
  - { label: load, write: { keys: key-1..key-10 } }
  - { label: silent, at: 3s, crash: node-3 }
  - { label: lossy, at: 3s, loss: 40%, for: 600ms }
  - { label: led, at: 15s, set: { still: led } }
check: [raft-leader-exists, raft-election-safety, acknowledged-writes-survive]
