# yaml-language-server: $schema=../schema.json
# The primary restarts without its data before anybody notices that it was away. It goes on as the
# primary, and its replicas copy the empty data set. With `resume: false`, a replica takes over
# instead. After https://github.com/redis/redis/issues/1297.
format: 1
name: case-primary-returns-empty
cluster: { nodes: 3, partitions: 1 }
sync: redis
timeline:
  - { label: load, at: 1s, write: key-1..key-20 }
  - { label: empty, at: 10s, restart: { target: primary(key-1), wipe: data } }
  - { label: read, after: 10s, read: key-1..key-20, expect: not-found }
check: [acknowledged-writes-survive]
expect:
  violates: [acknowledged-writes-survive]
  metrics: { lost-writes: { equals: 20 } }
# core: `rejoin list scenarios` shows this file by default.
