# yaml-language-server: $schema=../schema.json
# Clients contend for a few keys, and concurrent writes are kept as siblings. Does each write replace exactly
# the values that its client had read? Clients do not retry, because a write that two replicas version becomes
# two versions. For `rejoin fuzz`.
format: 1
name: siblings
extends: contention.yaml
versions: dvv
gate: fence
sync: [merkle: { period: 500ms }, read-repair]
client: { write: { pick: [one, quorum] }, read: { pick: [one, quorum] }, try-timeout: 2s, timeout: 1500ms, avoid-silent: 500ms, read-first: { pick: [true, false] } }
check: [siblings-bounded, conflicts-accounted, merge-never-regresses, replicas-converge]
expect: { vacuous: [merge-never-regresses, siblings-bounded, no-stale-read-after-repair, monotonic-reads] }
