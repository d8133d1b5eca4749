# The limit on service passes while a write still waits.
format: 1
seed: 121
cluster: { nodes: 3, partitions: 1, clients: 2 }
replicate: { primary: { acks: in-sync } }
membership: { detector: heartbeat, remove-after: 10s }
client: { timeout: 10s }
check: [primary-reads-fresh, acknowledged-writes-survive, { majority-serves: { within: 5s } }]
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-6, for: 35s, clients: 2, think: 300ms..700ms, mix: { read: 50%, write: 40%, delete: 10% } } }
  - { label: f1, at: 7s, isolate: node-1, for: 25s }
  - { label: f2, at: 7s, remove: node-3 }
  - { label: f0, at: 18s, leave: node-1 }
