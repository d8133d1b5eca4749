# yaml-language-server: $schema=../schema.json
# Like `outages`, for mechanisms that repair only once, after a return. No later pass hides a write that was
# acknowledged too early.
format: 1
extends: outages.yaml
name: outages-once
sync: { rejoin-sync: { source: quorum } }
check: [acknowledged-writes-survive, merge-never-regresses]
expect: { vacuous: [merge-never-regresses, no-stale-read-after-repair] }
