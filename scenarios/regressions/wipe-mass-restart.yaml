# yaml-language-server: $schema=../schema.json
# All nodes restart at once in wipe mode. No node may drop its data until it knows that others hold it.
format: 1
cluster: { nodes: 3, partitions: 4, replication: 3 }
versions: timestamp
sync: { rejoin-sync: { mode: wipe, source: all } }
fetch: { chunk: 64B }
client: { write: all, read: all }
timeline:
  - { label: W, write: { keys: key-1..key-100 } }
  - { label: c1, at: 30s, crash: node-1 }
  - { label: c2, crash: node-2 }
  - { label: c3, crash: node-3 }
  - { label: r1, after: 1s, restart: node-1 }
  - { label: r2, restart: node-2 }
  - { label: r3, restart: node-3 }
  - { label: end, when: { quiet: 5s } }
check: [acknowledged-writes-survive, replicas-converge]
