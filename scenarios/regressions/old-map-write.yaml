# yaml-language-server: $schema=../schema.json
# Node-3 has just rejoined and is copying data. The coordinator, node-2, has slow links and still uses the
# partition map without node-3. Its writes must reach node-3 anyway.
format: 1
cluster: { nodes: 3, clients: 64, replication: 3 }
versions: timestamp
sync: { rejoin-sync: { source: one } }
client: { write: all, read: all }
network: { links: [ { from: node-1, to: node-2, latency: 40ms }, { from: node-3, to: node-2, latency: 40ms } ] }
timeline:
  - { label: T0, write: { keys: key-1..key-100 } }
  - { label: T1, at: 30s, crash: node-3 }
  - { label: T2, when: { removed: node-3 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: W, when: { joined: node-3 }, write: { keys: key-101..key-2000, clients: 64, via: node-2 } }
  - { label: end, when: { quiet: 5s } }
check: [acknowledged-writes-survive, replicas-converge]
