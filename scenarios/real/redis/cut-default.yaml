# yaml-language-server: $schema=../../schema.json
# The primary is cut off and Sentinel replaces it, with the settings that Redis has by itself.
# Documented: what is written to the old primary "will be lost forever"
# (https://github.com/redis/redis-doc/blob/03217c2/docs/management/sentinel.md).
# Seen: every write that was acknowledged there during the cut is gone when it is over.
format: 1
extends: cut.yaml
cluster:
  system:
    program: "sh with-sentinel.sh --min-replicas-to-write {replicas} --appendonly no"
