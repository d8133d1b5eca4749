# yaml-language-server: $schema=../schema.json
# Upgrade: the nodes restart one by one with a newer wire format. Each uses the old format with peers that
# have not shown support for the new one, so no member is removed and writes continue.
format: 1
name: fault-upgrade
extends: base.yaml
timeline:
  - { label: upgrade, at: 5s, upgrade: { target: nodes, version: 2, every: 10s } }
  - { label: while-it-runs, write: { keys: key-11..key-60, every: 500ms, level: quorum }, expect: ok, background: true }
  - { label: last, when: { crashed: node-3 } }
  - { label: rested, when: { quiet: 3s }, read: { keys: key-1..key-60, level: quorum }, expect: value }
check: [acknowledged-writes-survive, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-leader-exists, raft-state-machine-safety, replicas-converge]
expect:
  metrics: { members-removed: { equals: 0 }, repairs-started: { at-least: 192 } } # three nodes with 64 partitions each
