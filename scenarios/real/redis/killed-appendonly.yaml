# yaml-language-server: $schema=../../schema.json
# The primary is killed and restarted, with `appendonly yes`.
# Documented: every write goes to a file that is replayed at startup
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: every acknowledged write survives. Unsynced data stays in the machine's page cache.
format: 1
extends: killed.yaml
cluster:
  system:
    settings: { appendonly: "yes" }
expect:
  violates: []
