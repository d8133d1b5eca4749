# yaml-language-server: $schema=../../schema.json
# The primary is killed and restarted, with the default Redis settings.
# Documented: the defaults use only snapshots, and "if you accidentally `kill -9` your instance, the latest
# data written to Redis will be lost"
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md); a primary that restarts
# with less data erases it from its replicas too
# (https://github.com/redis/redis-doc/blob/9a0dffa/docs/management/replication.md).
# Seen: no snapshot was due yet, so all data is lost, on the replicas too.
format: 1
extends: all-power.yaml
cluster:
  system:
    settings: { appendonly: "no" }
timeline:
  - { label: fault, crash: { target: node-1, of: process } }
