# yaml-language-server: $schema=../schema.json
# A long outage under the rule all-ack. A partition's first owner offers its tombstones to the others, and
# collects them everywhere once all have acknowledged. node-3 can do that only after it returns.
format: 1
name: case-tombstones-all-ack
extends: tombstones-after-repair.yaml
tombstones: { rule: all-ack, ack-delay: 10s }
check: [acknowledged-writes-survive, no-resurrection, repair-is-bounded, replicas-converge]
