# yaml-language-server: $schema=../schema.json
# A bounded nemesis against snapshots. One is taken every few entries, and no log is kept behind it. Returning
# followers receive the whole state over lossy, slow links, so an old chunk may arrive after they have moved
# on.
format: 1
name: nemesis-raft-snapshots
cluster: { nodes: 3, clients: 2, partitions: 4, replication: 3 }
membership: { interval: 500ms, timeout: 250ms, failures: 1000, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 25ms, election: 150ms..300ms, snapshot-entries: 6, trailing-entries: 0 }
disk: { sync: 20ms..80ms }
versions: timestamp
sync: none
client: { try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
x-settings: &settings { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1, s9: 1, s10: 1, s11: 1, s12: 1, s13: 1, s14: 1, s15: 1, s16: 1, s17: 1, s18: 1, s19: 1, s20: 1 }
timeline:
  - { label: set-1, at: 2s, set: *settings, background: true }
  - { label: set-2, at: 5s, set: *settings, background: true }
  - { label: set-3, at: 8s, set: *settings, background: true }
  - { label: set-4, at: 11s, set: *settings, background: true }
  - { label: set-5, at: 14s, set: *settings, background: true }
  - { label: set-6, at: 17s, set: *settings, background: true }
  - { label: after, at: 20s, set: { mode: fast } }
nemesis:
  swarm: false
  from: 2s
  until: 19s
  epoch: 4s..6s
  rest: 200ms..600ms
  faults:
    behind: { fault: isolate, every: 200ms..800ms, for: 200ms..1s, target: random }
    kill: { fault: crash, every: 1s..3s, for: 100ms..500ms, target: random }
    lag: { fault: slow-link, every: 500ms..2s, for: 500ms..2s, extra: 1ms..150ms, from: all }
    drops: { fault: loss, every: 500ms..2s, for: 500ms..2s, share: 5%..30% }
    doubles: { fault: duplicate, every: 500ms..2s, for: 1s..3s, share: 20%..60% }
limits: { settle: 30s, settle-quiet: 2s }
check: [raft-acknowledged-entries-survive, raft-followers-catch-up, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists]
expect: { vacuous: [raft-leader-completeness] }
