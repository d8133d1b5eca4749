# yaml-language-server: $schema=../../schema.json
# A replica crashes, misses 50 writes and returns, with `replica-serve-stale-data no`.
# Documented in the redis.conf of Debian's package: while it synchronises, such a replica replies with the
# error MASTERDOWN.
# Seen: it rejects reads until it has all keys.
format: 1
extends: returning-node.yaml
cluster:
  system:
    others: "--replicaof node-1 6379 --replica-serve-stale-data no"
timeline:
  - { label: T5, expect: unavailable }
expect:
  violates: []
  metrics: { missing-reads: { at-least: 0, at-most: 0 } }
