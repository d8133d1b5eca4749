# yaml-language-server: $schema=../schema.json
# Both sides of a partition write the same keys, and the versions mark the writes as concurrent. Every replica
# ends with both values.
format: 1
name: case-both-sides-write-dvv
extends: both-sides-write.yaml
versions: dvv
check: [acknowledged-writes-survive, conflicts-accounted, no-stale-read-after-repair, replicas-converge, siblings-bounded]
