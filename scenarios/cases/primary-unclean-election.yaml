# yaml-language-server: $schema=../schema.json
# A follower that lacks acknowledged writes is elected primary. It has fallen out of the in-sync set,
# and the primary acknowledges five more writes alone and dies, so it later has to truncate them.
# Without `unclean`, the partition waits. After KAFKA-10751 (https://github.com/apache/kafka/pull/9533).
format: 1
name: case-primary-unclean-election
cluster: { nodes: 5, partitions: 1, replication: 2, capacity: { node-3..node-5: 0 } }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: { primary: { lag: 2s, unclean: true } }
timeline:
  - { label: load, at: 1s, write: key-1..key-4 }
  - { label: lag, at: 5s, partition: [[node-1], [node-2]], for: 12s }
  - { label: tail, write: key-5..key-9, expect: ok }
  - { label: dies, at: 15s, crash: primary(key-1), for: 15s }
  - { label: new, at: 25s, write: key-10..key-12 }
  - { label: read, at: 40s, read: key-1..key-12 }
check: [acknowledged-writes-survive]
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 5 } }
# core: `rejoin list scenarios` shows this file by default.
