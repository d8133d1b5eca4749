# yaml-language-server: $schema=../schema.json
# Node-4 joins and accepts writes that node-3 misses in a cut, while a hook blindly copies older values over
# them. When node-1 loses its disk, no node has the writes that it and node-4 acknowledged.
format: 1
name: promise-acknowledged-writes-survive-without-no-blind-copy
extends: base.yaml
cluster: { nodes: 4, founders: 3 }
network: { latency-by-purpose: { repair: 200ms..400ms } }
fetch: { in-flight: 1, timeout: 2s }
sync: { merkle: { source: quorum, direction: pull }, hook-copy: {} }
timeline:
  - { label: grow, at: 4s, restart: node-4 }
  - { label: cut-3, when: { joined: node-4 }, isolate: node-3, for: 1500ms }
  - { label: during, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: lose-1, at: 25s, restart: { target: node-1, wipe: true } }
  - { label: read, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
