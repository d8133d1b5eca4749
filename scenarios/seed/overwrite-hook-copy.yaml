# yaml-language-server: $schema=../schema.json
# Node-3 misses 50 overwrites. The partition-change hook copies them correctly, because no client writes
# during the copy.
format: 1
extends: hook-copy.yaml
timeline:
  - { label: T3, overwrite: { keys: key-1..key-50 } }
  - { label: T5, read: { key: key-25 }, expect: value }
