# yaml-language-server: $schema=../schema.json
# Like `moves`, for mechanisms that repair only once, after a move or a return. No later pass hides an
# incomplete repair.
format: 1
extends: moves.yaml
name: moves-once
sync: { rejoin-sync: { source: quorum } }
check: [acknowledged-writes-survive, merge-never-regresses, owner-change-synced, repair-is-bounded]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair, monotonic-reads, owner-change-synced] }
