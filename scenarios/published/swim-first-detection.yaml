# yaml-language-server: $schema=../schema.json
# SWIM first suspects a dead member after 1 / (1 - 1/e) = 1.582 protocol periods. The paper counts
# whole, synchronous periods in a large group, so the crash comes just before a period begins. The
# prediction is for 32 members that probe in rounds. With random phases, the first suspicion comes
# after about two periods.
format: 1
name: swim-first-detection
published: { source: 'Das, Gupta and Motivala, "SWIM", DSN 2002' }
trials: 3000
cluster: { nodes: 32, partitions: 1 }
membership: { detector: { swim: { lifeguard: false, stagger: false } }, interval: 1s, remove-after: never }
raft: { heartbeat: 1m, election: 3m..6m }
timeline:
  - { label: crash, at: 999ms, crash: node-3 }
  - { label: suspected, when: { suspected: node-3 } }
measure:
  suspicion: { from: crash, to: suspected, predict: swim-first-suspicion, expect: { mean: 1.582s, within: 5% } }
limits: { settle: 1ms }
