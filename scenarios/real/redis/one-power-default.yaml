# yaml-language-server: $schema=../../schema.json
# The machine of the primary loses power, with the settings that Redis has by itself.
# Documented: with snapshots alone the latest data is lost when the power fails
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: no snapshot was due yet, so everything is gone.
format: 1
extends: one-power.yaml
cluster:
  system:
    settings: { appendonly: "no" }
