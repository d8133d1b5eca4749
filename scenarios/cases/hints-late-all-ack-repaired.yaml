# yaml-language-server: $schema=../schema.json
# Like `hints-late-all-ack`, with Merkle trees too. node-3 restarts again after the delete, compares with the
# other owners and counts as repaired. Then the late hint makes it serve the deleted key.
format: 1
extends: hints-late-all-ack.yaml
sync: [merkle: { period: 5s }, hinted-handoff]
timeline:
  - { label: healed, remove: true }
  - { label: look, remove: true }
  - { label: again, after: 15s, restart: node-3 }
  - { label: healed, when: { ended: keep } }
  - { label: look, after: 1s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-resurrection, no-stale-read-after-repair]
expect:
  violates: [no-resurrection, no-stale-read-after-repair]
