# yaml-language-server: $schema=../../schema.json
# The primary is isolated and Sentinel replaces it, with the default Redis settings.
# Documented: data written to the old primary "will be lost forever"
# (https://github.com/redis/redis-doc/blob/03217c2/docs/management/sentinel.md).
# Seen: every write that the old primary acknowledged during the partition is lost when it heals.
format: 1
extends: cut.yaml
cluster:
  system:
    program: "redis-server {data}/redis.conf --min-replicas-to-write {replicas} --appendonly no"
