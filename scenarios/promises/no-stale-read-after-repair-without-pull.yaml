# yaml-language-server: $schema=../schema.json
# Node-3 compares with the others, reports itself repaired, and returns its old data.
format: 1
name: promise-no-stale-read-after-repair-without-pull
extends: acknowledged-writes-survive-without-pull.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
