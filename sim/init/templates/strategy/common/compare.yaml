# A node misses about 200 writes to 5,000 keys. Which strategy repairs it with the least traffic?
format: 1
name: my-sync-compared
cluster: { nodes: 3, clients: 4, partitions: 8 }
membership: { remove-after: never }
versions: timestamp
client: { write: quorum, try-timeout: 200ms }
preload: { keys: key-1..key-5000, value-size: 200B }
timeline:
  - { label: down, at: 5s, crash: node-3 }
  - { label: outage, workload: { for: 20s, rate: 10/s, clients: 4, mix: { write: 100% } } }
  - { label: back, restart: node-3 }
check: [acknowledged-writes-survive, replicas-converge]
candidates:
  mine: { sync: @SYNC@ }
  merkle: merkle
  rateless-iblt: rateless-iblt
goal: { minimize: repair-bytes }
