# yaml-language-server: $schema=../../schema.json
# cas.yaml, with clients that request `serializable` reads.
# Seen: an isolated member returns values that the majority has replaced.
format: 1
extends: cas.yaml
cluster:
  system:
    read:
      request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
expect:
  violates: [linearizable]
