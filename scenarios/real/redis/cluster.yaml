# yaml-language-server: $schema=../../schema.json
# Clients send requests to any node of a Redis Cluster, before and during a slot migration.
# Documented: a node answers MOVED for a slot of another node, and ASK for a key that it has migrated (the
# Redis cluster specification, "Redirection and resharding").
# Seen: clients follow both, and every request succeeds.
format: 1
cluster:
  nodes: 3
  system:
    program: "sh cluster.sh {number}"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    needs: "redis-server, of Debian's package redis-server"
    tried: "Redis version=7.0.15"
timeline:
  - { label: load, at: 10s, write: { keys: key-2..key-20 }, expect: ok }
  - { label: trigger, write: key-1, expect: ok }
  - { label: asked, when: { logged: "ASK " }, read: { key: key-1, via: node-1 }, expect: value }
  - { label: again, write: { keys: key-1..key-20 }, expect: ok }
  - { label: look, read: { keys: key-1..key-20 }, expect: value }
check: [linearizable, last-reads-answered]
