# yaml-language-server: $schema=../schema.json
# A short queue ends retry-storm: the requests that a node accepts are answered before they time out.
format: 1
name: retry-storm-queue
extends: retry-storm.yaml
host: { queue: 5 }
expect: { violates: [] }
