# yaml-language-server: $schema=../../schema.json
# A Redis replica crashes, misses 50 writes and returns. What does it answer?
# Documented: replication is asynchronous, and a replica serves what it has while it synchronises
# (https://github.com/redis/redis-doc/blob/9a0dffa/docs/management/replication.md, "Important facts").
# Seen: for 5 s after restarting it reports that acknowledged keys do not exist; then it has them all.
format: 1
cluster:
  nodes: 3
  system:
    program: "redis-server --port 6379 --dir {data} --protected-mode no --appendonly yes"
    others: "--replicaof node-1 6379"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    needs: "redis-server, of Debian's package redis-server"
    tried: "Redis version=7.0.15"
timeline:
  - { label: T0, at: 8s, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, at: 30s, crash: node-3 }
  - { label: T3, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, after: 1s, read: { key: key-125, via: node-3, direct: true }, expect: not-found }
  - { label: T6, after: 10s, read: { key: key-125, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect:
  violates: [no-stale-read]
  metrics: { missing-reads: { at-least: 1, at-most: 1 } }
