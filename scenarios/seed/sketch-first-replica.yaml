# yaml-language-server: $schema=../schema.json
# The simplest rejoin: copy from the first replica in the map, even if it is behind. node-1 misses some writes
# in a short, undetected partition. Then node-3 loses its data, copies each partition from its first other
# owner, and reports itself repaired. Where that owner is node-1, it misses the same writes. Copying from a
# majority (source quorum) would have found them.
format: 1
name: sketch-first-replica
extends: ../cases/base.yaml
sync: { rejoin-sync: { source: first } }
timeline:
  - { label: cut, at: 10s, isolate: node-1, for: 1500ms }
  - { label: missed, after: 100ms, overwrite: { keys: key-1..key-40, via: node-2, clients: 4 }, expect: ok }
  - { label: lose, at: 20s, restart: { target: node-3, wipe: data } }
  - { label: read-3, when: { quiet: 3s }, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
expect: { violates: [no-stale-read-after-repair, replicas-converge] }
