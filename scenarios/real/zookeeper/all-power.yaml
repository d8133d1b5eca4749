# yaml-language-server: $schema=../../schema.json
# All machines of a ZooKeeper ensemble lose power while a client writes.
# Documented: "ZooKeeper syncs transactions to media before it returns a response" ("Things to Avoid" in
# https://github.com/apache/zookeeper/blob/dc90972/zookeeper-docs/src/main/resources/markdown/zookeeperAdmin.md).
# Seen: every acknowledged write survives.
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: "sh server.sh -Dzookeeper.forceSync={sync}"
    settings: { sync: "yes" }
    needs: "/usr/share/java/zookeeper.jar, of Debian's package zookeeper"
    tried: "zookeeper.version=3.8.0"
    ready: ":2181"
    client: "/usr/bin/python3 ask.py"
client: { try-timeout: 50ms, timeout: 50ms }
timeline:
  - { label: load, at: 40s, write: { keys: key-1..key-100, via: node-1, every: 5ms }, background: true }
  - { label: fault, at: { pick: 40200ms..40900ms }, crash: nodes, for: 5s }
  - { label: await, at: 55s, write: { key: await-3, via: node-1 } }
  - { label: look, when: { logged: "cluster is stable" }, read: { keys: key-1..key-100, via: node-1 } }
check: [linearizable, last-reads-answered]
