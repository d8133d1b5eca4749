# yaml-language-server: $schema=../../schema.json
# Redis Cluster with three masters and three replicas. Every write is synced before its reply.
# Install: sudo apt-get install redis-server
format: 1
cluster:
  nodes: 6
  clients: 2
  system:
    program: >-
      redis-server --dir {data} --protected-mode no --cluster-enabled yes --cluster-node-timeout 2000
      --appendonly yes --appendfsync always --repl-diskless-sync-delay 0
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    leader: { request: "redis :6379 INFO replication", output: "role:master" }
  setup:
    - redis-cli --cluster create {peers:6379} --cluster-replicas 1 --cluster-yes
    - { on: nodes, run: redis-cli cluster info, output: "cluster_state:ok", retries: 10 }
    - { on: nodes, run: redis-cli role, output: "master|connected", retries: 10 }
client: { try-timeout: 500ms, timeout: 500ms }
timeline: []
