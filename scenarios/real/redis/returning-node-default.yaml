# yaml-language-server: $schema=../../schema.json
# A replica crashes, misses 50 writes and returns, with the default Redis settings.
# Documented: a replica serves what it has while it synchronises
# (https://github.com/redis/redis-doc/blob/9a0dffa/docs/management/replication.md, "Important facts").
# Seen: its snapshot records its position, so it requests only the missed writes and has them within
# milliseconds.
format: 1
extends: returning-node.yaml
cluster:
  system:
    program: "redis-server --port 6379 --dir {data} --protected-mode no"
timeline:
  - { label: T5, expect: value }
expect:
  violates: []
  metrics: { missing-reads: { at-least: 0, at-most: 0 } }
