# yaml-language-server: $schema=../schema.json
# One of 16 members crashes after two minutes on a network that loses 10% of its datagrams. Which
# failure detector notices first, how often does it accuse a running member, and what does it send?

# rejoin compare scenarios/compare/detectors.yaml --vary membership.detector=heartbeat,phi-accrual,swim
format: 1
name: detectors
cluster: { nodes: 16, partitions: 16 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
raft: { heartbeat: 500ms, election: 5s..10s }
network: { loss: 10% }
timeline:
  - { label: crash, at: { pick: 120s..121s }, crash: follower }
  - { label: watch, after: 1m, wait: true }
check: [dead-nodes-detected]
