# yaml-language-server: $schema=../../schema.json
# Only the primary's machine loses power, with `appendfsync always`.
# Documented: Redis syncs its file before it sends replies, "very very slow, very safe"
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: every acknowledged write survives.
format: 1
extends: one-power.yaml
cluster:
  system:
    settings: { appendfsync: always }
expect:
  violates: []
