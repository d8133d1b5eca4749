# yaml-language-server: $schema=../schema.json
# Node-3 reports itself repaired, and returns older values than it had before.
format: 1
name: promise-no-stale-read-after-repair-without-versions
extends: acknowledged-writes-survive-without-versions.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
