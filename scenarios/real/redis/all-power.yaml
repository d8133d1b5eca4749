# yaml-language-server: $schema=../../schema.json
# A Redis primary and its two replicas all lose power while a client writes.
# Documented for `appendfsync everysec`, the default with `appendonly yes`: "you may lose 1 second of data if
# there is a disaster" (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: up to the last second of acknowledged writes is lost, on the replicas too.
format: 1
seed: 2
cluster:
  nodes: 3
  clients: 2
  system:
    program: "redis-server --port 6379 --dir {data} --protected-mode no --appendonly {appendonly} --appendfsync {appendfsync}"
    settings: { appendonly: "yes", appendfsync: everysec }
    others: "--replicaof node-1 6379"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    needs: "redis-server, of Debian's package redis-server"
    tried: "Redis version=7.0.15"
client: { try-timeout: 50ms, timeout: 50ms }
timeline:
  - { label: load, at: 8s, write: { keys: key-1..key-300, via: node-1, every: 5ms }, background: true }
  - { label: fault, at: { pick: 8500ms..9500ms }, crash: nodes, for: 10s }
  - { label: look, at: 30s, read: { keys: key-1..key-300, via: node-1 } }
check: [linearizable, last-reads-answered]
expect:
  violates: [linearizable]
