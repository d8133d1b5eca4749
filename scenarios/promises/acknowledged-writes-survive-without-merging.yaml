# yaml-language-server: $schema=../schema.json
# Node-2 misses overwrites in an undetected cut. Node-3, which has them, is power-cycled and replaces its data
# with a copy. It crashes after dropping its own data and before the copy is durable. Meanwhile node-1 loses
# its data. One lost disk thus loses writes that two nodes acknowledged.
format: 1
name: promise-acknowledged-writes-survive-without-merging
extends: base.yaml
sync: { rejoin-sync: { source: quorum, mode: wipe } }
cluster: { partitions: 2 } # with many keys each, so that the crash interrupts one
disk: { sync: 100ms }
timeline:
  - { label: cut-2, at: 4s, isolate: node-2, for: 1s }
  - { label: missed, overwrite: { keys: key-1..key-40, via: node-3, clients: 4 } }
  - { label: cycle-3, at: 9s, restart: node-3 }
  - { label: repairs-3, when: { repair-started: node-3 } }
  - { label: crash-3, after: 20ms, crash: node-3, for: 1s }
  - { label: wipe-1, restart: { target: node-1, wipe: data } }
  - { label: read-3, at: 30s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
