# yaml-language-server: $schema=../schema.json
# A replica that loses its data must count its writes under a new id. A node loses its data but stays a
# member, and accepts blind writes while its old data returns over a slow network. The seed chooses the node
# and the time.
format: 1
name: nemesis-versions-lives
cluster: { nodes: 3, clients: 6, partitions: 8, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 5, join-timeout: 1s }
network: { latency-by-purpose: { repair: 100ms..300ms } }
versions: dvv
sync: { rejoin-sync: { source: all } }
fetch: { in-flight: 1, timeout: 2s, backoff: 250ms }
client: { write: quorum, read: quorum, try-timeout: 300ms, timeout: 3s, avoid-silent: 1s }
timeline:
  - { label: before, write: { keys: [key-1..key-24, key-1..key-24, key-1..key-24], clients: 6 } }
  - { label: lose, at: { pick: 5000ms..6200ms }, restart: { target: { pick: node-1..node-3 }, wipe: data } }
  - { label: again, at: 6s, overwrite: { keys: key-1..key-24, clients: 5, every: 250ms } }
  - { label: after, at: 20s, read: { keys: key-1..key-24, clients: 6 } }
limits: { settle: 60s, settle-quiet: 2s, core: nodes }
check: [acknowledged-writes-survive, conflicts-accounted, replicas-converge]
