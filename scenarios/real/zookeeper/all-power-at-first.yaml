# yaml-language-server: $schema=../../schema.json
# All machines of a new ensemble lose power within seconds of its first start.
# Reported: a server syncs its log but not its snapshots, so a snapshot may be empty after a power failure
# (https://issues.apache.org/jira/browse/ZOOKEEPER-2310).
# Seen: the first snapshot is empty, and two of three servers fail to restart: "No snapshot found, but there
# are log entries. Something is broken!" Nothing is lost: with `-Dzookeeper.snapshot.trust.empty=true` they
# start, and every acknowledged write survives.
format: 1
extends: all-power.yaml
timeline:
  - { label: load, at: 5s }
  - { label: fault, at: { pick: 5200ms..5900ms } }
  - { label: await, remove: true }
  - { label: look, remove: true }
  - { label: look, at: 20s, read: { keys: key-1..key-100, via: node-1 } }
check: [programs-behave]
expect:
  violates: [programs-behave]
