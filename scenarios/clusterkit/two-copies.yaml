# yaml-language-server: $schema=../schema.json
# With two copies and 64 partitions the hooks do run, both when node-3 is removed and when it returns. It
# copies the missing data, and has key-125 two seconds after its return.
format: 1
extends: base.yaml
cluster: { partitions: 64, replication: 2 }
timeline:
  - { label: T5, expect: value }
expect:
  metrics: { hooks-fired: { equals: 128 }, hooks-without-source: { equals: 44 }, missing-keys: { equals: 0 }, min-copies: { equals: 1 } }
