# yaml-language-server: $schema=../schema.json
# Clients that back off let the queues of retry-storm drain.
format: 1
name: retry-storm-backoff
extends: retry-storm.yaml
client: { backoff: 100ms..5s }
expect: { violates: [] }
