# yaml-language-server: $schema=../../schema.json
# All machines lose power, with `appendfsync always`.
# Documented: Redis syncs its file before it sends replies, "very very slow, very safe"
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: every acknowledged write survives.
format: 1
extends: all-power.yaml
cluster:
  system:
    settings: { appendfsync: always }
expect:
  violates: []
