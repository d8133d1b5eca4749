# yaml-language-server: $schema=../schema.json
# In memberlist, a confirmed suspicion lasts 4 * log10(n) probe intervals: 6.796 s for 50 members. A
# few of them last longer, because their confirmations come late.
format: 1
name: swim-suspicion
published: { source: 'hashicorp/memberlist 0.5.3: DefaultLANConfig and suspicionTimeout' }
trials: 200
cluster: { nodes: 50, partitions: 1 }
membership: { detector: swim, remove-after: never }
raft: { heartbeat: 1m, election: 3m..6m }
timeline:
  - { label: crash, at: 2s, crash: node-3 }
  - { label: down, when: { declared-down: node-3 } }
measure:
  suspicion: { from: { suspected: node-3 }, to: down, expect: { p50: 6.796s, within: 1% } }
limits: { settle: 1ms }
