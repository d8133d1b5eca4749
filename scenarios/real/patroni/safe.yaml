# yaml-language-server: $schema=../../schema.json
# The same search with `synchronous_mode` and `synchronous_mode_strict`, under which Patroni
# promotes only a standby that has every acknowledged transaction.
format: 1
name: patroni-safe
extends: unsafe.yaml
cluster: { system: { settings: { synchronous: true } } }
