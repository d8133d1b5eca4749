# yaml-language-server: $schema=../schema.json
# Node-3 reports itself repaired without the acknowledged writes.
format: 1
name: promise-no-stale-read-after-repair-without-quorum-writes
extends: acknowledged-writes-survive-without-quorum-writes.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
