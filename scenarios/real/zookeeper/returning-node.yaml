# yaml-language-server: $schema=../../schema.json
# A ZooKeeper server crashes, misses 50 writes and returns. What does it answer?
# Documented: a client's view is up to date "within a certain time bound (on the order of tens of seconds)"
# (https://github.com/apache/zookeeper/blob/87db57f/zookeeper-docs/src/main/resources/markdown/zookeeperProgrammers.md).
# Seen: it answers 300 ms after restarting, and has the missed writes.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: T0, at: 40s, write: { keys: key-1..key-100, via: node-2 } }
  - { label: T1, after: 1s, crash: node-1 }
  - { label: T3, write: { keys: key-101..key-150, via: node-2 } }
  - { label: T4, after: 3s, restart: node-1 }
  - { label: T5, after: 300ms, read: { key: key-125, via: node-1, direct: true }, expect: value }
check: [no-stale-read]
