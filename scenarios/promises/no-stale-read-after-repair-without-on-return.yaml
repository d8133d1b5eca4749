# yaml-language-server: $schema=../schema.json
# A returning node opens its gate at once, which claims that it is repaired, and returns its old data.
format: 1
name: promise-no-stale-read-after-repair-without-on-return
extends: acknowledged-writes-survive-without-on-return.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
