# yaml-language-server: $schema=../schema.json
# A member starts from an old copy of its disk. Its Raft log has lost entries that it acknowledged, and the
# leader notices that only when it appends another. Until then the member neither catches up nor repairs its
# data; etcd panics at this point. Quorum reads stay correct. After etcd-io/etcd#13509.
format: 1
name: case-restored-from-backup
extends: base.yaml
timeline:
  - { label: copy, at: 5s, backup: node-3 }
  - { label: since, after: 1s, overwrite: { keys: key-1..key-20, clients: 4 } }
  - { label: setting, set: { colour: blue } }
  - { label: restore, at: 10s, restore: node-3 }
  - { label: ask, at: 30s, read: { keys: key-1..key-40, clients: 4 }, expect: value }
check: [acknowledged-writes-survive, no-stale-read, raft-acknowledged-entries-survive, raft-followers-catch-up, raft-state-machine-safety, replicas-converge]
limits: { settle: 1m }  # time for the periodic passes of other mechanisms
expect:
  violates: [raft-followers-catch-up, replicas-converge]
# core: `rejoin list scenarios` shows this file by default.
