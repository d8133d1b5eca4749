# yaml-language-server: $schema=../schema.json
# A bounded nemesis of clock faults: offsets, drift, jumps, freezes and rate errors. Each key is written once,
# because timestamps cannot order overwrites when clocks disagree.
format: 1
extends: base.yaml
timeline:
  - { label: overwrite, remove: true }
nemesis: { preset: clocks }
check: [acknowledged-writes-survive, no-stale-read-after-repair, applied-exactly-once, no-duplicate-nodes, one-map-an-epoch, raft-election-safety, raft-log-matching, raft-state-machine-safety, raft-leader-exists, no-under-replicated-partitions, raft-acknowledged-entries-survive, raft-followers-catch-up]
