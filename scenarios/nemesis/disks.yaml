# yaml-language-server: $schema=../schema.json
# A bounded nemesis of disk faults: slow, full and failing disks, lost syncs, bit rot and torn writes.
format: 1
extends: base.yaml
nemesis: { preset: disks }
