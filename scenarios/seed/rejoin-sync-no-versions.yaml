# yaml-language-server: $schema=../schema.json
# Full sync on rejoin without versions: the copy overwrites blindly, which is correct only if no client writes
# during it.
format: 1
extends: ../base.yaml
versions: none
sync: rejoin-sync
timeline:
  - { label: T5, expect: value }
