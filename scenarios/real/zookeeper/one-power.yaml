# yaml-language-server: $schema=../../schema.json
# Each machine in turn, including the leader's, loses power.
# Documented: "Once an update has been applied, it will persist from that time forward until a client
# overwrites the update"
# (https://github.com/apache/zookeeper/blob/87db57f/zookeeper-docs/src/main/resources/markdown/zookeeperProgrammers.md).
# Seen: the others elect a leader after ten seconds, and every acknowledged write survives.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, remove: true }
  - { label: load, at: 40s, write: { keys: key-1..key-150, every: 400ms }, background: true }
  - { label: fault, crash: node-1, for: 14s }
  - { label: second, at: 60s, crash: node-2, for: 14s }
  - { label: third, at: 80s, crash: node-3, for: 14s }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: look, at: 110s, read: { keys: key-1..key-150 } }
