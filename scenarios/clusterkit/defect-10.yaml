# yaml-language-server: $schema=../schema.json
# Defect 10: the hook overwrites existing data. node-3 blindly copies each returning partition from all old
# owners while clients keep writing.
format: 1
extends: base.yaml
cluster: { partitions: 64, replication: 2 }
timeline:
  - { label: T3, write: { keys: key-1..key-100 } }
  - { label: T5, after: 1.9s, write: { keys: key-1..key-100 } }
  - { label: end, after: 5s }
check: [replicas-converge, acknowledged-writes-survive]
expect:
  violates: [replicas-converge]
