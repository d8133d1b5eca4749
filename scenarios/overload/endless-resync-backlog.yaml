# yaml-language-server: $schema=../schema.json
# A backlog that outlasts one full copy ends the loop of endless-resync.
format: 1
name: endless-resync-backlog
extends: endless-resync.yaml
sync: { delta-log: { backlog: 2MiB } }
expect: { metrics: { repair-bytes: { at-least: 10000000, at-most: 13000000 } } }
