# yaml-language-server: $schema=../../schema.json
# cas.yaml over HTTP, through the v2 API.
# Seen: the history is linearizable, but not if reads leave out `quorum=true`.
format: 1
extends: cas.yaml
cluster:
  system:
    environment: ETCD_ENABLE_V2=true
    functions:
      read: { request: "GET :2379/v2/keys/{key}?quorum=true", output: /node/value }
      write: "PUT :2379/v2/keys/{key} value={value}"
      cas: { request: "PUT :2379/v2/keys/{key}?prevValue={old} value={new}", false-if: [404, 412] }
