# yaml-language-server: $schema=../../schema.json
# The partitions of cut.yaml, with clients that request `serializable` reads.
# Documented: such a read "may access stale data with respect to quorum"
# (https://github.com/etcd-io/website/blob/56eafd1/content/en/docs/v3.4/learning/api_guarantees.md).
# Seen: an isolated member returns values that the majority has overwritten.
format: 1
extends: cut.yaml
cluster:
  system:
    read:
      request: 'grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
expect:
  violates: [linearizable]
