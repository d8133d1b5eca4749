# yaml-language-server: $schema=../schema.json
# T0 to T5 under recoverable faults. Five nodes hold five copies, node-3 dies and rejoins as usual, and a
# nemesis injects faults of all classes into the nodes that can be spared.
format: 1
extends: base.yaml
cluster: { nodes: 5, replication: 5 }
# Slow syncs and a stream of settings through the log make slow followers fall behind.
disk: { sync: 5ms..40ms }
x-settings: &settings { s1: 1, s2: 1, s3: 1, s4: 1, s5: 1, s6: 1, s7: 1, s8: 1, s9: 1, s10: 1, s11: 1, s12: 1, s13: 1, s14: 1, s15: 1, s16: 1, s17: 1, s18: 1, s19: 1, s20: 1, s21: 1, s22: 1, s23: 1, s24: 1, s25: 1, s26: 1, s27: 1, s28: 1, s29: 1, s30: 1, s31: 1, s32: 1, s33: 1, s34: 1, s35: 1, s36: 1, s37: 1, s38: 1, s39: 1, s40: 1 }
topology:
  sites: { a: [node-1, node-2], b: [node-3, node-4], c: [node-5] }
  links:
    - { between: [a, b], latency: 1ms }
    - { between: [b, c], latency: 2ms }
    - { between: [a, c], latency: 4ms }
timeline:
  - { label: before, remove: true }
  - { label: overwrite, remove: true }
  - { label: during, remove: true }
  - { label: ask, remove: true }
  - { label: change, remove: true }
  - { label: after, remove: true }
  - { label: read-1, remove: true }
  - { label: read-2, remove: true }
  - { label: read-3, remove: true }
  - { label: read-all, remove: true }
  - { label: T0, write: { keys: key-1..key-100, clients: 4 } }
  - { label: before, at: 4s, write: { keys: key-151..key-200, clients: 4, every: 1s }, background: true }
  - { label: T1, at: 20s, crash: node-3 }
  - { label: T2, at: 27s }
  - { label: change, set: { mode: fast } }
  - { label: T3, write: { keys: key-101..key-150, clients: 4, every: 200ms } }
  - { label: T4, at: 36s, restart: node-3 }
  - { label: overwrite, at: 8s, overwrite: { keys: [key-1..key-40, key-1..key-40, key-1..key-40], clients: 4, every: 1200ms }, background: true }
  - { label: set-1, at: 5s, set: *settings, background: true }
  - { label: set-2, at: 9s, set: *settings, background: true }
  - { label: set-3, at: 13s, set: *settings, background: true }
  - { label: set-4, at: 17s, set: *settings, background: true }
  - { label: set-5, at: 23s, set: *settings, background: true }
  - { label: set-6, at: 29s, set: *settings, background: true }
  - { label: set-7, at: 33s, set: *settings, background: true }
  - { label: set-8, at: 41s, set: *settings, background: true }
  - { label: set-9, at: 45s, set: *settings, background: true }
  - { label: set-10, at: 49s, set: *settings, background: true }
  - { label: set-11, at: 53s, set: *settings, background: true }
  - { label: during, at: 38s, write: { keys: key-201..key-260, clients: 4, every: 1s }, background: true }
  - { label: ask, at: 42s, read: { keys: key-1..key-60, clients: 4, every: 800ms }, background: true }
  - { label: after, at: 62s, write: { keys: key-261..key-280, clients: 4 } }
  - { label: T5, at: 68s, read: { keys: key-1..key-280, via: node-3, direct: true, clients: 4 } }
  - { label: all, read: { keys: key-1..key-280, clients: 4 } }
