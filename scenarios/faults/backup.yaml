# yaml-language-server: $schema=../schema.json
# Backup: the only node loses its disk. The backup brings its keys back.
format: 1
name: fault-backup
extends: base.yaml
cluster: { nodes: 1, replication: 1 }
sync: none
timeline:
  - { label: nightly, at: 5s, backup: node-1 }
  - { label: lost, at: 10s, restart: { target: node-1, wipe: true } }
  - { label: gone, after: 1s, read: { key: key-1, via: node-1, direct: true }, expect: unavailable }
  - { label: restore, restore: node-1 }
  - { label: back, after: 2s, read: { keys: key-1..key-10 }, expect: value }
check: [acknowledged-writes-survive, no-stale-read]
