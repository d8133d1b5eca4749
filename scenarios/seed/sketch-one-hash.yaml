# yaml-language-server: $schema=../schema.json
# The simplest anti-entropy: one hash for each partition every minute, and nothing on a return. node-3 misses
# writes and serves old data for up to a minute after it returns. One differing key makes it list the whole
# partition.
format: 1
name: sketch-one-hash
extends: ../cases/base.yaml
sync: { merkle: { on-return: false, period: 1m, fanout: 2, depth: 1, leaf-budget: 65536 } }
timeline:
  - { label: die, at: 10s, crash: node-3 }
  - { label: gone, when: { removed: node-3 } }
  - { label: missed, overwrite: { keys: key-1..key-10, clients: 4 } }
  - { label: back, after: 5s, restart: node-3 }
  - { label: read-3, after: 5s, read: { keys: key-1..key-10, via: node-3, direct: true, clients: 4 } }
  - { label: later, at: 200s, read: { keys: key-1..key-10, via: node-3, direct: true, clients: 4 }, expect: value }
expect:
  violates: [no-stale-read-after-repair]
  metrics: { stale-reads: { at-least: 10 }, stale-keys: 0, stale-ns: { at-least: 20s } }
