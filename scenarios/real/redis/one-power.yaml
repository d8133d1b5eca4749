# yaml-language-server: $schema=../../schema.json
# Only the primary's machine loses power, and then restarts. Do the writes that reached the replicas survive?
# Documented for `appendfsync everysec`, the default with `appendonly yes`: "you may lose 1 second of data if
# there is a disaster" (https://github.com/redis/redis-doc/blob/2460ce8/docs/management/persistence.md); and
# replicas become exact copies of their primary again, whatever happens to it
# (https://github.com/redis/redis-doc/blob/9a0dffa/docs/management/replication.md).
# Seen: while the primary is down, the replica has all acknowledged writes (step copy). When the primary
# returns without the latest ones, the replicas discard them too (step after).
format: 1
extends: all-power.yaml
timeline:
  - { label: fault, crash: node-1 }
  - { label: copy, at: 12s, read: { keys: key-1..key-300, via: node-2, direct: true }, client: client-2 }
  - { label: after, at: 40s, read: { keys: key-1..key-300, via: node-2, direct: true } }
