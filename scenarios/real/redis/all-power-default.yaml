# yaml-language-server: $schema=../../schema.json
# All machines lose power, with the settings that Redis has by itself.
# Documented: with snapshots alone the latest data is lost when the power fails
# (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md).
# Seen: no snapshot was due yet, so everything is gone.
format: 1
extends: all-power.yaml
cluster:
  system:
    settings: { appendonly: "no" }
