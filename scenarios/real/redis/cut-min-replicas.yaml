# yaml-language-server: $schema=../../schema.json
# The partition of cut.yaml, with a primary that rejects writes that it cannot replicate.
# Documented: with `min-replicas-to-write 1` the old primary becomes unavailable after `min-replicas-max-lag`
# seconds; replication stays asynchronous
# (https://github.com/redis/redis-doc/blob/03217c2/docs/management/sentinel.md).
# Seen: writes from the first two to three seconds of the partition are lost, and later ones are rejected.
format: 1
extends: cut.yaml
cluster:
  system:
    settings: { replicas: 1 }
