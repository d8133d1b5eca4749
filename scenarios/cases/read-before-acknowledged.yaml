# yaml-language-server: $schema=../schema.json
# Client-1's write is pending, and has reached one of three copies. Client-2 reads it from a quorum with that
# copy; later, client-3 gets the old value from the other two. Quorums alone do not make reads linearizable: a
# read must write its result to a quorum first.
format: 1
name: case-read-before-acknowledged
extends: base.yaml
cluster: { nodes: 5 }
network:
  latency: { constant: 1ms }
  links:
    - { from: node-4, to: node-2, purpose: foreground, latency: 2s }
    - { from: node-4, to: node-3, purpose: foreground, latency: 2s }
    - { from: node-5, to: node-3, purpose: foreground, latency: 2s }
    - { from: node-2, to: node-1, purpose: foreground, latency: 2s }
timeline:
  - { label: slow, at: 10s, overwrite: { keys: key-2, via: node-4 }, client: client-1, background: true }
  - { label: sees, after: 100ms, read: { keys: key-2, via: node-5 }, client: client-2, expect: value }
  - { label: misses, read: { keys: key-2, via: node-2 }, client: client-3, expect: value }
check: [linearizable]
expect: { violates: [linearizable] }
