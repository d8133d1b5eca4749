# the write of "client-1/1" of key-6, acknowledged to client-1 at 0.244s, is lost: at the end no live owner (node-3, node-2 and node-1) durably holds it or anything newer.
# Shrunk to 3 nodes, 1 key, 1 fault, 2 steps (from 3 nodes, 9 keys, 2 faults, 5 steps), 403 runs.
# Found in primary.yaml with seed 1.
format: 1
name: primary
seed: 1
profile: documented
cluster: { prefer-primary: node-1 }
membership: { remove-after: never, interval: 1s, timeout: 500ms }
replicate: { primary: { acks: primary } }
sync: none
timeline:
  - { label: unsent, write: { keys: key-6, via: node-1 } }  # 0.000s: write key-6 via node-1
  - { label: dies, crash: node-1, for: 4s }  # 0.244s: node-1 crashes
check: [acknowledged-writes-survive]
found:
  signature: acknowledged-writes-survive-f1064e7e
  broke: acknowledged-writes-survive
  code: "write-lost"
  says: "the write of \"client-1/1\" of key-6, acknowledged to client-1 at 0.244s, is lost: at the end no live owner (node-3, node-2 and node-1) durably holds it or anything newer"
  scenario: "primary.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
