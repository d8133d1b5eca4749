# yaml-language-server: $schema=../schema.json
# A node gets a new disk, and has to fetch 200 MB through a port of 10 MB/s that it shares with clients.
# Which rate limit restores redundancy soonest, while 99% of the operations take at most 100 ms?

# rejoin compare scenarios/compare/replace-node.yaml
format: 1
cluster: { nodes: 3, clients: 8, partitions: 32, replication: 3 }
network: { receive-bandwidth: 10MB }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: rejoin-sync
fetch: { in-flight: 16 }
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-20000, value-size: 10kB }
timeline:
  - { label: load, at: 10s, background: true, workload: { for: 3m, rate: 30/s, clients: 8, mix: { read: 90%, write: 10% } } }
  - { label: replace, at: 30s, restart: { target: node-3, wipe: data } }
check: [acknowledged-writes-survive, replicas-converge]
candidates:
  limit-2MB: { fetch.throttle: 2MB }
  limit-5MB: { fetch.throttle: 5MB }
  unlimited: rejoin-sync
goal: { minimize: redundant-after, require: { repair-latency-p99: 100ms } }
