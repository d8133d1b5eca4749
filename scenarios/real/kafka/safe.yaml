# yaml-language-server: $schema=../../schema.json
# The same search with acks=all and min.insync.replicas=2. Kafka does not sync before it
# acknowledges, so the faults kill processes, and no machine loses power.
format: 1
name: kafka-safe
extends: unsafe.yaml
cluster: { system: { settings: { acks: all } } }
