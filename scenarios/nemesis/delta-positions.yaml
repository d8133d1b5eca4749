# yaml-language-server: $schema=../schema.json
# A bounded nemesis against the positions of replicas. Repair traffic is slow, so nodes often crash after they
# have learned of changes and before the records arrive.
format: 1
name: nemesis-delta-positions
extends: delta-gaps.yaml
sync: { delta-log: { period: 500ms } }
network: { latency-by-purpose: { repair: 50ms..120ms } }
nemesis:
  faults:
    cycle: { fault: crash-loop, every: 500ms..1s, for: 2s..4s, target: random, down: 200ms..800ms, up: 300ms..1s }
