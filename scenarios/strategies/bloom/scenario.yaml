# yaml-language-server: $schema=../../schema.json
# Nodes crash and return while clients write and delete. Does a repaired node serve stale data?
format: 1
name: bloom
cluster: { nodes: 3, clients: 2, partitions: 4 }
versions: timestamp
sync: { handler: { command: python3 bloom.py, direction: both } }
client: { write: quorum, read: quorum, try-timeout: 200ms }
timeline:
  - { label: fill, at: 1s, write: key-1..key-30 }
  - label: load
    workload: { keys: key-1..key-30, for: 8s, clients: 2, think: 20ms..200ms, mix: { read: 20%, write: 60%, delete: 20% } }
  - { label: verify, after: 5s, read: { keys: key-1..key-30, via: { pick: [node-1, node-2, node-3] }, direct: true } }
# Each seed generates different faults.
nemesis:
  from: 2s
  until: 9s
  mode: outages
  faults:
    crash: { every: 1s..3s, for: 500ms..2s, target: random }
    loss: { every: 1s..3s, for: 500ms..2s, share: 5%..30% }
    corrupt: { every: 2s..6s, for: 500ms..2s, share: 1%..5% }
limits: { audit: true }
check: [no-stale-read-after-repair, acknowledged-writes-survive]
