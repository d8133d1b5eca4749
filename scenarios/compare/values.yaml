# yaml-language-server: $schema=../schema.json
# Do large values make a full copy expensive enough for a comparison to pay off?

# rejoin compare scenarios/compare/values.yaml --sync rejoin-sync,merkle,digest-list --vary timeline.writes.workload.value-size=16B,256B,4KiB
format: 1
extends: base.yaml
timeline:
  # One workload writes all keys before the node dies and about 35 of them afterwards, so one value size
  # applies to both.
  - label: writes
    at: 10s
    workload: { keys: key-1..key-200, for: 62s, clients: 4, rate: 20/s, mix: { write: 100% }, value-size: 1KiB }
    background: true
  - { label: down, at: 70s, crash: node-3 }
  - { label: back, after: 10s, restart: node-3 }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-200, via: node-3, direct: true } }
