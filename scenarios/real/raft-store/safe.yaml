# yaml-language-server: $schema=../../schema.json
# The same search while the store acknowledges only committed writes.
format: 1
name: raft-store-safe
extends: unsafe.yaml
cluster: { system: { settings: { ack: committed } } }
