# yaml-language-server: $schema=../../schema.json
# Each process in turn, including the leader, is killed.
# Documented: "Once an update has been applied, it will persist from that time forward until a client
# overwrites the update"
# (https://github.com/apache/zookeeper/blob/87db57f/zookeeper-docs/src/main/resources/markdown/zookeeperProgrammers.md).
# Seen: the others elect a leader within a second, and every acknowledged write survives.
format: 1
extends: one-power.yaml
timeline:
  - { label: fault, crash: { target: node-1, of: process } }
  - { label: second, crash: { target: node-2, of: process } }
  - { label: third, crash: { target: node-3, of: process } }
