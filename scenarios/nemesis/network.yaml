# yaml-language-server: $schema=../schema.json
# A bounded nemesis of network faults: loss, duplication, reordering, delays and cuts.
format: 1
extends: base.yaml
nemesis: { preset: network }
