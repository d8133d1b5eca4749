# yaml-language-server: $schema=../../schema.json
# The primary's machine loses power, with the default Redis settings.
# Documented: with only snapshots, the latest data is lost when the power fails
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: no snapshot was due yet, so all data is lost.
format: 1
extends: one-power.yaml
cluster:
  system:
    settings: { appendonly: "no" }
