# yaml-language-server: $schema=../schema.json
# After an undetected cut of node-3, only node-1 and node-2 have a write, which a client has read. Node-2
# loses its data and counts as repaired at once, because nothing repairs it. With node-1 cut off, the client
# reads through node-3, which forms a quorum with the empty node-2, and gets older data.
format: 1
name: promise-monotonic-reads-without-repaired-newcomers
extends: base.yaml
network: { latency: 1ms, latency-by-purpose: { repair: 300ms } }
fetch: { in-flight: 1, chunk: 64B }
sync: read-repair
gate: fence
client: { timeout: 1s, try-timeout: 600ms }
timeline:
  - { label: before, write: { keys: key-1..key-20 } }
  - { label: cut-3, at: 3s, isolate: node-3, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-20, via: node-1, clients: 4 } }
  - { label: newer, read: { keys: key-1..key-20, via: node-1, clients: 4 }, expect: value }
  - { label: wipe-2, at: 5s, restart: { target: node-2, wipe: data } }
  - { label: cut-1, after: 800ms, isolate: node-1, for: 1s }
  - { label: older, read: { keys: key-1..key-20, via: node-3, clients: 4 } }
check: [monotonic-reads]
expect: { violates: [monotonic-reads] }
