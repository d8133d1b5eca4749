# yaml-language-server: $schema=../schema.json
# A bounded nemesis against consensus. Five nodes with slow disks commit a stream of settings from clients
# that retry quickly. The leader is killed or cut off, and other nodes fall behind, restart and return.
format: 1
name: nemesis-raft
cluster: { nodes: 5, clients: 4, partitions: 4, replication: 5 }
membership: { interval: 500ms, timeout: 250ms, failures: 3, join-timeout: 1s, join-backoff: 100ms, join-backoff-max: 1s }
raft: { heartbeat: 50ms, election: 150ms..300ms }
disk: { sync: 5ms..60ms }
versions: timestamp
sync: { rejoin-sync: { source: quorum } }
client: { write: quorum, read: quorum, try-timeout: 60ms, timeout: 2s, avoid-silent: 500ms }
x-settings: &settings { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1, s9: 1, s10: 1, s11: 1, s12: 1, s13: 1, s14: 1, s15: 1, s16: 1, s17: 1, s18: 1, s19: 1, s20: 1, s21: 1, s22: 1, s23: 1, s24: 1, s25: 1, s26: 1, s27: 1, s28: 1, s29: 1, s30: 1, s31: 1, s32: 1, s33: 1, s34: 1, s35: 1, s36: 1, s37: 1, s38: 1, s39: 1, s40: 1 }
timeline:
  - { label: set-1, at: 2s, set: *settings, background: true }
  - { label: set-2, at: 5s, set: *settings, background: true }
  - { label: set-3, at: 8s, set: *settings, background: true }
  - { label: set-4, at: 11s, set: *settings, background: true }
  - { label: set-5, at: 14s, set: *settings, background: true }
  - { label: set-6, at: 17s, set: *settings, background: true }
  - { label: set-7, at: 20s, set: *settings, background: true }
  - { label: set-8, at: 23s, set: *settings, background: true }
  - { label: set-9, at: 26s, set: *settings, background: true }
  - { label: set-10, at: 29s, set: *settings, background: true }
  - { label: after, at: 32s, set: { mode: fast } }
nemesis:
  swarm: false
  from: 2s
  until: 30s
  epoch: 4s..6s
  rest: 200ms..600ms
  repair: 3s
  preset: mild
  faults:
    behind: { fault: isolate, every: 1s..3s, for: 500ms..2s, target: random, direction: { pick: [in, out, both] } }
    kill: { fault: crash, every: 1s..3s, for: 200ms..1s, target: leader }
    topple: { fault: isolate, every: 1s..3s, for: 400ms..1500ms, target: leader, direction: { pick: [in, out, both] } }
    cycle: { fault: crash-loop, every: 2s..4s, for: 1s..2500ms, target: random, down: 20ms..200ms, up: 100ms..600ms }
    crawl: { fault: slow-disk, every: 2s..5s, for: 1s..3s, target: random, factor: { pick: [4, 10] } }
limits: { settle: 60s, settle-quiet: 2s }
check: [applied-exactly-once, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-log-matching, raft-leader-completeness, raft-state-machine-safety, raft-leader-exists, no-under-replicated-partitions, raft-acknowledged-entries-survive, raft-followers-catch-up]
expect: { vacuous: [applied-exactly-once, raft-leader-completeness] }
