# yaml-language-server: $schema=../schema.json
# For three seconds, the clocks of a client and its coordinator, node-2, are an hour ahead. The keys written
# then cannot be deleted for an hour: each delete is acknowledged, but is older than the value.
format: 1
name: case-clock-far-future
extends: base.yaml
timeline:
  - { label: ahead, at: 5s, clock-offset: { target: [node-2, client-1], by: +1h }, for: 3s }
  - { label: first, write: { keys: key-1..key-10, via: node-2 } }
  - { label: delete, at: 10s, delete: { keys: key-1..key-10, via: node-1 } }
  - { label: read-3, at: 40s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive, merge-never-regresses, no-resurrection, no-stale-read-after-repair, replicas-converge]
expect: { violates: [acknowledged-writes-survive, no-resurrection, replicas-converge] }
