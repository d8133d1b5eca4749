# yaml-language-server: $schema=../schema.json
# The power-cycled owner reports itself repaired, and returns the old values.
format: 1
name: promise-no-stale-read-after-repair-without-strict-quorums
extends: acknowledged-writes-survive-without-strict-quorums.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
