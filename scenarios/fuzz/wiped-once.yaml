# yaml-language-server: $schema=../schema.json
# Like `wiped`, for mechanisms that repair only once, after a return. No later pass hides an incomplete
# repair.
format: 1
extends: wiped.yaml
name: wiped-once
sync: { rejoin-sync: { source: quorum } }
check: [acknowledged-writes-survive, merge-never-regresses, no-under-replicated-partitions]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair] }
