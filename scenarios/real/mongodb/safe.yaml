# yaml-language-server: $schema=../../schema.json
# The same search with w:majority, MongoDB's default, under which acknowledged writes are not rolled back.
format: 1
name: mongodb-safe
extends: unsafe.yaml
cluster: { system: { settings: { w: majority } } }
