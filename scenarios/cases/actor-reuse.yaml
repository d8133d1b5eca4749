# yaml-language-server: $schema=../schema.json
# Node-2 loses its data but keeps its Raft state, so it stays the same member and counts its writes from 1
# again. Under its old actor id, its new writes would look as if they had been replaced long ago.
format: 1
name: case-actor-reuse
extends: base.yaml
versions: dvv
timeline:
  - { label: more, write: { keys: [key-1..key-10, key-1..key-10, key-1..key-10], via: node-2 } }
  - { label: cut, at: 8s, isolate: node-2, for: 800ms }
  - { label: wipe, after: 0s, restart: { target: node-2, wipe: data } }
  - { label: again, at: 8400ms, write: { keys: key-1..key-10, via: node-2, level: one } }
  - { label: read-2, at: 40s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
  - { label: read-1, read: { keys: key-1..key-40, via: node-1, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, conflicts-accounted, no-stale-read-after-repair, replicas-converge]
