# yaml-language-server: $schema=../schema.json
# Node-3 returns again, repairs from the remaining data, and serves reads without writes that it had
# acknowledged.
format: 1
name: promise-no-stale-read-after-repair-without-merging
extends: acknowledged-writes-survive-without-merging.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
