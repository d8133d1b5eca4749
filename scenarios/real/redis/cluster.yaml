# yaml-language-server: $schema=../../schema.json
# Clients send requests to any node of a Redis Cluster, before and during a slot migration.
# Documented: a node answers MOVED for a slot of another node, and ASK for a key that it has migrated (the
# Redis cluster specification, "Redirection and resharding").
# Seen: clients follow both, and every request succeeds.
format: 1
cluster:
  nodes: 3
  system:
    program: "redis-server --dir {data} --protected-mode no --cluster-enabled yes"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    needs: "redis-server, of Debian's package redis-server"
    tried: "Redis version=7.0.15"
  setup:
    - redis-cli --cluster create {peers:6379} --cluster-yes
    - { on: nodes, run: redis-cli cluster info, output: "cluster_state:ok", retries: 10 }
timeline:
  - { label: load, write: { keys: key-1..key-20 }, expect: ok }
  # key-1 is in slot 229, which node-1 owns. Its migration is left unfinished, so node-1 answers ASK.
  - label: importing
    on: node-2
    run: "sh -c 'redis-cli cluster setslot 229 importing $(redis-cli -h node-1 cluster myid)'"
    output: OK
  - label: migrating
    on: node-1
    run: "sh -c 'redis-cli cluster setslot 229 migrating $(redis-cli -h node-2 cluster myid)'"
    output: OK
  - { label: move, on: node-1, run: "redis-cli migrate node-2 6379 key-1 0 1000", output: OK }
  - { label: redirects, on: node-1, run: "redis-cli get key-1", output: "ASK 229" }
  - { label: asked, read: { key: key-1, via: node-1 }, expect: value }
  - { label: again, write: { keys: key-1..key-20 }, expect: ok }
  - { label: look, read: { keys: key-1..key-20 }, expect: value }
check: [linearizable, last-reads-answered]
