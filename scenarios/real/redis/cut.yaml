# yaml-language-server: $schema=../../schema.json
# A partition separates the primary and one client from the rest, and Sentinel promotes a replica.
# Documented: "clients, like C1, that are in the same partition as the old master, may continue to write data
# to the old master. This data will be lost forever"
# (https://github.com/redis/redis-doc/blob/03217c2/docs/management/sentinel.md).
# Seen: every write that the old primary acknowledged during the partition is lost when it heals.
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: "redis-server {data}/redis.conf --min-replicas-to-write {replicas} --min-replicas-max-lag 2"
    processes: { sentinel: "redis-server {data}/sentinel.conf --sentinel" }
    # Both processes rewrite their configuration files, so these are on the node's disk.
    files:
      /data/redis.conf: { template: redis.conf }
      /data/sentinel.conf: { template: sentinel.conf }
    settings: { replicas: 0 }
    others: "--replicaof 10.0.0.1 6379"
    ready: ":6379"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    needs: "redis-server, of Debian's package redis-server"
    tried: "Redis version=7.0.15"
client: { try-timeout: 50ms, timeout: 50ms }
timeline:
  - { label: load, at: 11s, write: { keys: key-1..key-200, via: node-1, every: 100ms }, client: client-1, background: true }
  - { label: cut, at: { pick: 12s..14s }, partition: [[node-1, client-1], [node-2, node-3, client-2]], for: 20s }
  - { label: look, at: 60s, read: { keys: key-1..key-200 } }
check: [linearizable, last-reads-answered]
expect:
  violates: [linearizable]
