# yaml-language-server: $schema=schema.json
# Nodes crash and are isolated while clients read and write. Is any write lost or any read stale?
format: 1
name: store
extends: base.yaml # the workload and the faults
cluster: { nodes: 3, clients: 4, system: @SYSTEM@ }
check: [linearizable, acknowledged-writes-survive, majority-serves: { within: 5s }, returns-to-normal]
# Only some seeds can check these two: the first needs a lasting fault, and the second needs none.
expect: { vacuous: [majority-serves, returns-to-normal] }
