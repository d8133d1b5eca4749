# yaml-language-server: $schema=../schema.json
# Node-1's clock is frozen across a restart, so it gives two writes the same version. node-3 misses the first
# and node-2 the second. The replicas still agree, because the request id breaks the tie, here in favour of
# the later write.
format: 1
name: case-equal-versions
extends: base.yaml
sync: { merkle: { period: 5s } }
timeline:
  - { label: freeze, at: 5s, clock-freeze: node-1, for: 10s }
  - { label: cut-3, isolate: node-3, for: 1s }
  - { label: first, write: { keys: key-1..key-4, via: node-1 } }
  - { label: restart, at: 6500ms, restart: node-1 }
  - { label: cut-2, at: 7500ms, isolate: node-2, for: 1s }
  - { label: second, write: { keys: key-1..key-4, via: node-1 } }
  - { label: read-2, at: 40s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
  - { label: read-3, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
