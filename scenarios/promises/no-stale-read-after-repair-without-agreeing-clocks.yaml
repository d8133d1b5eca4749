# yaml-language-server: $schema=../schema.json
# After its repair, node-3 returns a value that was already outdated when the repair began.
format: 1
name: promise-no-stale-read-after-repair-without-agreeing-clocks
extends: acknowledged-writes-survive-without-agreeing-clocks.yaml
check: [no-stale-read-after-repair]
expect: { violates: [no-stale-read-after-repair] }
