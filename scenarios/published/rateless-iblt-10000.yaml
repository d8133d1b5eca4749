# yaml-language-server: $schema=../schema.json
# For many differences, a rateless IBLT needs 1.35 coded symbols for each. Node-2 returns without 10,000 keys.
# It asks for one symbol at a time and pulls no records, so each round is one symbol.
format: 1
name: rateless-iblt-10000
published: { source: 'Yang, Gilad and Alizadeh, "Practical Rateless Set Reconciliation", SIGCOMM 2024' }
trials: 5
cluster: { nodes: 2, clients: 8, partitions: 1, replication: 2 }
membership: { detector: none }
versions: timestamp
sync: { rateless-iblt: { batch: 1, growth: 0%, direction: push, period: 0s } }
timeline:
  - { label: crash, at: 3s, crash: node-2 }
  - { label: missed, write: { keys: key-1..key-10000, clients: 8, via: node-1 } }
  - { label: return, after: 1s, restart: node-2 }
  - { label: decoded, when: { repair-completed: node-2 } }
measure:
  symbols: { metric: repair-rounds, expect: { mean: 13500, within: 2% } }
limits: { settle: 1ms, promises: false }
