# yaml-language-server: $schema=../../schema.json
# The partitions of cut.yaml, with clients that call `sync` before each read.
# Documented: this "does **not** strictly guarantee up-to-date data because `sync` is not currently a quorum
# operation"
# (https://github.com/apache/zookeeper/blob/3e52521/zookeeper-docs/src/main/resources/markdown/zookeeperInternals.md).
# Seen: the history of both sides is linearizable.
format: 1
extends: cut.yaml
cluster:
  system:
    client: "/usr/bin/python3 ask.py --sync"
expect:
  violates: []
