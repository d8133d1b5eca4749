# yaml-language-server: $schema=../schema.json
# A bounded nemesis of host faults: processes and machines crash, pause, move, upgrade and return, with or
# without their disks.
format: 1
extends: base.yaml
nemesis: { preset: hosts }
