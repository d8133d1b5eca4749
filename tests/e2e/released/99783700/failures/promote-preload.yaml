# a read of key-1 through node-2 returned "preload" (preload/1), but should have seen the write of "client-1/1", which was acknowledged to client-1 at 0.247s, before the read was invoked at 0.247s.
# Shrunk to 3 nodes, 1 key, 2 faults, 4 steps (from 3 nodes, 5 keys, 3 faults, 5 steps), 323 runs.
# Found in promote.yaml with seed 1.
format: 1
name: promote
seed: 1
profile: documented
cluster: { prefer-primary: node-1 }
membership: { remove-after: never }
replicate: { primary: { acks: primary, failover: none } }
sync: none
preload: { keys: key-1..key-5 }
timeline:
  - { label: change, write: { keys: key-1 } }  # 0.000s: write key-1
  - { label: dies, crash: node-1 }  # 0.247s: node-1 crashes
  - { label: promote, promote: node-2 }  # 0.247s: an operator promotes node-2
  - { label: served, read: { keys: key-1 } }  # 0.247s: read key-1: found
check: [no-stale-read]
limits: { events: 50000000 }
found:
  signature: no-stale-read-unbroken-9b7b8463
  broke: no-stale-read
  code: "old-version"
  role: unbroken
  says: "a read of key-1 through node-2 returned \"preload\" (preload/1), but should have seen the write of \"client-1/1\", which was acknowledged to client-1 at 0.247s, before the read was invoked at 0.247s"
  scenario: "promote.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  simulation-version: 8
  commit: 99783700f045
