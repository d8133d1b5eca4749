# yaml-language-server: $schema=../schema.json
# The Merkle tree is shallow, so a leaf that differs also holds many keys that are equal. A node that returns
# must get only the records that it has missed.
format: 1
name: nemesis-sync-leaves
cluster: { nodes: 3, clients: 1, partitions: 1 }
membership: { remove-after: never }
versions: hlc
sync: { merkle: { depth: 1, period: 2s } }
client: { write: quorum }
preload: { keys: key-1..key-200, value-size: 100B }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-20, for: 10s, think: 200ms, mix: { write: 100% } } }
nemesis:
  swarm: false
  from: 2s
  until: 11s
  faults:
    kill: { fault: crash, every: 1s..3s, for: 2s..5s, target: random }
check: [replicas-converge, { repair-is-bounded: { known-records: 0 } }]
