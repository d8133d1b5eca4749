# yaml-language-server: $schema=../schema.json
# Node-3 repairs from the node that missed the writes, and serves reads without them.
format: 1
name: promise-no-stale-read-after-repair-without-covering-sources
extends: acknowledged-writes-survive-without-covering-sources.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
